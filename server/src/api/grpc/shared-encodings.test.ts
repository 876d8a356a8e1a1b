import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Change } from "../../state-machine/index.ts";
import { type EventFormat, type SharedEncodings, SharedList } from "./shared-encodings.ts";

const format: EventFormat = {
  name: "test",
  encode: (changes, previous) => Buffer.from(changes.map(({ seq }) => `${seq} ${previous};`).join("")),
};

function change(seq: number, keyBytes = 1): Change {
  return { seq, revision: 1, key: "k".repeat(keyBytes), entry: undefined, previous: undefined };
}

it("a list has exactly its own events, whatever other lists share them, and leaves nothing behind", async () => {
  const seqs = Array.from({ length: 100 }, (_, at) => 2 ** 40 + at);
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.subarray(seqs), fc.boolean())), (watches) => {
      const shared: SharedEncodings = new Map();
      const lists = watches.map(([own, previous]) => {
        const changes = own.map((seq) => change(seq, seq % 41 === 0 ? 5_000 : 1));
        const list = new SharedList(shared);
        list.addEvents(changes, previous, format);
        expect(list.buffers().join("")).toBe(format.encode(changes, previous).toString());
        return list;
      });
      for (const list of [...lists, ...lists]) list.release();
      expect(shared.size).toBe(0);
    }),
    { seed: 1 },
  );
});

it("watches at different positions share a large event, also if each read it from the history", () => {
  const shared: SharedEncodings = new Map();
  for (let from = 0; from < 10; from++) {
    const changes = Array.from({ length: 10 - from }, (_, at) => change(from + at, 100_000));
    new SharedList(shared).addEvents(changes, false, format);
  }
  expect(shared.size).toBe(10);
});
