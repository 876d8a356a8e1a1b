import { expect, it } from "vitest";
import { bounds } from "../../bounds.ts";
import { finish, StoredEntry } from "../../state-machine/index.ts";
import { put, range, TestMachine } from "../../state-machine/machine.test-support.ts";
import { valueDeferrer } from "./deferred-values.ts";
import { readUnpagedInSteps } from "./unpaged-read.ts";

const MIB = 1_048_576;
const KEYS = 20;
const textAt = (at: number): string => String(at % 10).repeat(MIB);

/** Reads 20 MiB of values with 8 MiB of memory. */
function readTooMuch() {
  const t = new TestMachine({}, { inlineValueBytesMax: bounds.inlineValueBytesMax });
  for (let at = 0; at < KEYS; at++) t.run(put(`/d/${100 + at}`, textAt(at)));
  t.flush();
  const held = new Set<number>();
  const machine = () => t.machine;
  const defer = valueDeferrer(machine, (revision) => held.add(revision));
  const result = finish(
    readUnpagedInSteps(machine, range("/d/", { end: "/d0", limit: 0 }), 8 * MIB, { defer }),
  );
  if (result.kind !== "range") throw new Error(result.message);
  const textOfEntry = (at: number): string => Buffer.from(result.entries[at]?.entry?.value ?? "").toString();
  return { t, held, result, textOfEntry };
}

it("values that do not fit in memory are loaded on use, as of the read's revision", () => {
  const { t, held, result, textOfEntry } = readTooMuch();
  expect(result).toMatchObject({ count: KEYS, more: false, entries: { length: KEYS } });
  expect(result.entries.filter(({ entry }) => !(entry instanceof StoredEntry)).length).toBeLessThan(8);
  t.run(put("/d/119", "newer"));
  t.flush();
  t.restart();
  expect(result.entries.every((_, at) => textOfEntry(at) === textAt(at))).toBe(true);
  expect([...held]).toEqual([result.revision]);
});

it("after a compaction, an unchanged value is still loaded, and a replaced one fails", () => {
  const { t, textOfEntry } = readTooMuch();
  t.run(put("/d/119", "newer"));
  t.run({ kind: "compact", revision: t.machine.revision });
  expect(textOfEntry(18) === textAt(18)).toBe(true);
  expect(() => textOfEntry(19)).toThrow(expect.objectContaining({ code: "COMPACTED" }));
});
