import * as fc from "fast-check";
import { expect, it } from "vitest";
import { OlderVersions } from "./older-versions.ts";

it("a history of several blocks behaves like a plain list through appends and compactions", async () => {
  const count = fc.oneof(fc.nat(3_000), fc.constantFrom(1, 1_023, 1_024, 1_025));
  await fc.assert(
    fc.property(fc.array(fc.tuple(count, count), { maxLength: 5 }), (rounds) => {
      const versions = new OlderVersions(2, 1);
      const seqs = [1];
      let last = 1;
      for (const [added, removed] of rounds) {
        for (let each = 0; each < added; each++) {
          seqs.push(++last);
          versions.push(2 * last, last);
        }
        const compacted = seqs.splice(0, removed);
        expect(compacted.map(() => versions.forgetOldest())).toEqual(compacted);
        expect(versions.isEmpty).toBe(seqs.length === 0);
        expect(versions.seqAt(2 * (last - seqs.length))).toBe(0);
        expect(seqs.map((seq) => versions.seqAt(2 * seq + 1))).toEqual(seqs);
        expect([...versions.between(0, 2 * last - 1)].map(([, seq]) => seq)).toEqual(seqs.slice(0, -1));
      }
    }),
    { numRuns: 30, seed: 1 },
  );
});
