import { expect, it } from "vitest";
import { eventually, sleep } from "../../../../test/eventually.ts";
import { collectWarnings, expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { nameOfSegment, segmentOfName } from "./web-lock-names.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

it("a request that finds the lock unavailable writes nothing, so it cannot make another one fail", async () => {
  const node = await startNode();
  const locks = (await open(node)).lockManager("/l");
  const attempt = (mode) => locks.request("a", { mode, ifAvailable: true }, (lock) => lock?.mode);
  const modes = locks.request("a", { mode: "shared" }, () =>
    Promise.all(["exclusive", "shared"].map(attempt)),
  );
  expect(await modes).toEqual([undefined, "shared"]);
});

/** Holds a lock in a callback that runs until `finish` is called. `ended` is the request's outcome. */
async function lead(client) {
  let granted: object | undefined;
  const ended = client
    .lockManager("/l")
    .request(
      "a",
      (lock) =>
        new Promise((finish) => {
          granted = { lock, finish };
        }),
    )
    .catch((error) => error);
  return { ...(await eventually(() => granted)), ended };
}

it.each([
  ["its entry is deleted", "FENCED", ({ client, lock }) => client.delete(lock.path)],
  ["no node responds", "SESSION_EXPIRED", ({ node }) => node.stop()],
])("a request rejects without waiting for its callback or its release when %s", async (_, code, lose) => {
  const node = await startNode();
  const client = await open(node, { sessionTtlMs: 2_000, requestTimeoutMs: 1_000 });
  const { lock, finish, ended } = await lead(client);
  void lose({ node, client, lock });
  await eventually(() => !lock.held);
  expect(await Promise.race([ended, sleep(100)])).toMatchObject({ code, outcome: "unknown" });
  finish();
});

it("a callback that outlasts its lock causes a warning, unless it only waits for a call's timeout", async () => {
  const { codes, messages } = collectWarnings();
  const client = await open(await startNode());
  const stopping = await lead(client);
  await client.delete(stopping.lock.path);
  setTimeout(stopping.finish, client.requestTimeoutMs);
  const endless = await lead(client);
  await client.delete(endless.lock.path);
  await sleep(7_000);
  expect(codes()).toEqual(["QUORATE_WEB_LOCK_LOST"]);
  expect(messages()[0]).toMatch(/^\/l\/a: the lock was lost 6 s ago/);
});

it("after close(), a request waits for its callback", async () => {
  const client = await open(await startNode());
  const { lock, finish, ended } = await lead(client);
  void client.close();
  expect(lock.signal.aborted).toBe(true);
  expect(await Promise.race([ended, sleep(7_000)])).toBeUndefined();
  finish();
  expect(await ended).toMatchObject({ code: "CLOSED", outcome: "unknown" });
});

it("a callback that releases its lock early has not lost it", async () => {
  expectWarnings();
  const { lock, finish, ended } = await lead(await open(await startNode()));
  await lock[Symbol.asyncDispose]();
  finish("done");
  expect(await ended).toBe("done");
});

it("the options of other locks are rejected, and an application's own are not", async () => {
  const locks = (await open(await startNode())).lockManager("/l");
  for (const options of [{ timeoutMs: 1 }, { onWait() {} }, { value: "" }, { holdMaxMs: 1 }]) {
    await expect(locks.request("a", options, () => 1)).rejects.toMatchObject({ name: "NotSupportedError" });
  }
  expect(await locks.request("a", { signal: new AbortController().signal, label: "mine" }, () => 1)).toBe(1);
});

it("every name has a path segment of its own", () => {
  const parts = ["", ".", "%", "/", "2F", "u", "D800", "\uD800", "\uDC00", "\0"];
  const names = parts.flatMap((a) => parts.flatMap((b) => parts.map((c) => a + b + c)));
  const segments = names.map(segmentOfName);
  expect(segments.filter((segment) => /^\.{0,2}$|[/\p{Cc}\p{Cs}]/u.test(segment))).toEqual([]);
  expect(segments.map(nameOfSegment)).toEqual(names);
});
