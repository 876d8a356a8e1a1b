import * as fc from "fast-check";
import { expect, it } from "vitest";
import { FrameReader, frameOf } from "./frames.ts";

it("parses the same frames however the input is split into chunks", async () => {
  const payloads = fc.array(fc.uint8Array({ maxLength: 40 }));
  const sizes = fc.array(fc.integer({ min: 1, max: 60 }), { minLength: 1 });
  const property = fc.property(payloads, sizes, (sent, cuts) => {
    const bytes = Buffer.concat(sent.map(frameOf));
    const reader = new FrameReader();
    const found: Uint8Array[] = [];
    for (let at = 0, cut = 0; at < bytes.length; cut += 1) {
      const end = at + (cuts[cut % cuts.length] ?? 1);
      reader.add(bytes.subarray(at, end));
      at = end;
      for (let next = reader.next(40); next !== undefined; next = reader.next(40))
        found.push(Uint8Array.from(next));
    }
    expect(found).toEqual(sent);
  });
  await fc.assert(property, { seed: 1 });
});

it("rejects an oversized frame before its payload arrives", () => {
  const reader = new FrameReader();
  reader.add(frameOf(new Uint8Array(41)).subarray(0, 4));
  expect(() => reader.next(40)).toThrow("a frame of 41 bytes exceeds the limit of 40");
});
