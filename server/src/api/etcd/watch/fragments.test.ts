import { expect, it } from "vitest";
import { eventuallyPasses } from "../../../../../test/eventually.ts";
import { del, put } from "../../../state-machine/machine.test-support.ts";
import { type Sent, watchedStore } from "./watch-stream.test-support.ts";

const KEYS = 5_000;

/**
 * Opens a stream with three watches that match one large revision. Watch 0 has received only its first
 * fragments.
 */
function withinRevision() {
  const { run, open } = watchedStore();
  for (let n = 0; n < KEYS; n++) for (const name of ["a", "b"]) run(put(`/d/${name}/${n}`));
  run(put("/d/c/1"));
  const client = open();
  client.watch("/d/a", true);
  client.watch("/d/b", true);
  client.watch("/d/c");
  run(del("/d", { subtree: true }));
  const counts = () =>
    [0n, 1n, 2n].map((id) =>
      client.sent.reduce((sum, each) => sum + (each.watchId === id ? each.count : 0), 0),
    );
  expect(counts()[0]).toBeLessThan(KEYS);
  return { ...client, counts };
}

function interruptions(sent: readonly Sent[]): Sent[] {
  return sent.filter(({ watchId }, at) => sent[at - 1]?.fragment && sent[at - 1]?.watchId !== watchId);
}

it("sends no events, creation or progress between the fragments of a revision", async () => {
  const { sent, counts, watch, request } = withinRevision();
  watch("/other");
  request({ case: "progressRequest", value: {} });
  await eventuallyPasses(() => expect(sent.at(-1)?.watchId).toBe(-1n));
  expect([counts(), interruptions(sent)]).toEqual([[KEYS, KEYS, 1], []]);
  expect(sent.filter(({ created }) => created)).toHaveLength(4);
});

it("cancels another watch only after the last fragment", async () => {
  const { sent, counts, deny } = withinRevision();
  deny((key) => key === "/d/c/");
  await eventuallyPasses(() => expect(counts()).toEqual([KEYS, KEYS, 0]));
  expect(interruptions(sent)).toEqual([]);
  expect(sent.filter(({ canceled }) => canceled)).toMatchObject([{ watchId: 2n }]);
});

it("continues the other watches if the fragmented one ends", async () => {
  const { sent, counts, deny } = withinRevision();
  deny((key) => key === "/d/a/");
  await eventuallyPasses(() => expect(counts().slice(1)).toEqual([KEYS, 1]));
  expect(interruptions(sent)).toEqual([]);
});
