import { expect, it } from "vitest";
import { bounds } from "../../../bounds.ts";
import { nodeBounds } from "../../../node/bounds.ts";
import { nextTurn } from "../../../node/next-turn.ts";
import { del, put } from "../../../state-machine/machine.test-support.ts";
import { watchedStore } from "./watch-stream.test-support.ts";

/** More changes than one part of a revision has. */
const KEYS = nodeBounds.watchReplyChangesMax + 10;

async function turns(): Promise<void> {
  for (let turn = 0; turn < 50; turn++) await nextTurn();
}

/** Two streams with two watches each of a large revision, while the node's response memory is in use. */
async function startWaiting(keyBytes = 1_000, usedBytes = bounds.largeResponsesBytesMax) {
  const { run, open, limiter, encodings } = watchedStore();
  for (let at = 0; at < KEYS; at++) run(put(`/a/${at}`.padEnd(keyBytes, "x")));
  const streams = [open(), open()] as const;
  for (const stream of [...streams, ...streams]) {
    stream.watch("/a");
    await turns();
  }
  const other = limiter.reserve(usedBytes, () => undefined);
  await turns();
  run(del("/a", { subtree: true }));
  await turns();
  const counts = () => streams.map(({ sent }) => sent.flatMap(({ count }) => (count === 0 ? [] : [count])));
  const isAllFree = async (): Promise<boolean> => {
    let isGranted = false;
    limiter.reserve(bounds.largeResponsesBytesMax, () => {
      isGranted = true;
    });
    await turns();
    return isGranted && encodings.size === 0;
  };
  return { streams, other, counts, isAllFree };
}

it("a large revision waits for response memory, is sent whole, and frees the memory", async () => {
  const { other, counts, isAllFree } = await startWaiting();
  expect(counts()).toEqual([[], []]);
  other.release();
  await turns();
  expect(counts().flat()).toEqual([KEYS, KEYS, KEYS, KEYS]);
  expect(await isAllFree()).toBe(true);
});

it("a watch that is cancelled or closed while it waits for memory keeps nobody waiting", async () => {
  const { streams, other, counts, isAllFree } = await startWaiting();
  streams[0].request({ case: "cancelRequest", value: { watchId: 0n } });
  streams[1].stream.closed();
  other.release();
  await turns();
  expect(counts()).toEqual([[KEYS], []]);
  expect(await isAllFree()).toBe(true);
});

it("a revision of many small changes does not wait for response memory", async () => {
  expect((await startWaiting(10)).counts().flat()).toEqual([KEYS, KEYS, KEYS, KEYS]);
});

it("a large revision reserves only about its own size", async () => {
  // A user may take as much as remains free, which leaves 4 MB here.
  const { counts } = await startWaiting(1_000, bounds.largeResponsesBytesMax / 2 - 2_000_000);
  expect(counts().flat()).toEqual([KEYS, KEYS, KEYS, KEYS]);
});
