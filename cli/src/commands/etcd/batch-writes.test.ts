import { expect, it } from "vitest";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { writeBatch } from "./batch-writes.ts";
import { bytesOf, changeBatches } from "./change-batches.ts";
import type { EtcdChange } from "./etcd-watch.ts";

const change = (key: string, bytes: number): EtcdChange => ({
  ...{ key: Buffer.from(key), value: new Uint8Array(bytes), lease: 0n },
  ...{ revision: 1, createRevision: 1, version: 1 },
});

/**
 * A fake etcd whose `--max-request-bytes` is `bytesMax`. Records the keys of each request, and "|" after the
 * last request of a batch.
 */
function limitedTo(bytesMax: number, written: string[]) {
  return async (part: readonly EtcdChange[], isLast: boolean): Promise<void> => {
    if (bytesOf(part) > bytesMax)
      throw new CommandFailure(exitCode.failed, "etcdserver: request is too large");
    written.push(part.map(({ key }) => String(key)).join("") + (isLast ? "|" : ""));
  };
}

it("reserves space for framing in a batch", () => {
  // 120 of these have 1,572,000 bytes of keys and values, just below etcd's default limit.
  const changes = Array.from({ length: 130 }, (_, at) => change(`/docs/${1_000 + at}`, 13_090));
  expect(changeBatches(changes, 2).map(({ length }) => length)).toEqual([119, 11]);
});

it("splits a batch in half until the store accepts it, and flags only the final part as last", async () => {
  const written: string[] = [];
  await writeBatch(
    ["/a", "/b", "/c", "/d"].map((key) => change(key, 400)),
    limitedTo(1_000, written),
  );
  expect(written).toEqual(["/a/b", "/c/d|"]);
});

it("reports the key that alone exceeds the request size limit", async () => {
  const batch = [change("/small", 1), change("/large", 2_000)];
  await expect(writeBatch(batch, limitedTo(1_000, []))).rejects.toThrow(
    "cannot copy /large (2000 bytes): etcdserver: request is too large",
  );
});
