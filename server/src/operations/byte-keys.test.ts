import * as fc from "fast-check";
import { expect, it } from "vitest";
import { keyOfBytes } from "./byte-keys.ts";
import { keyOf, pathOf } from "./path.ts";

const bytes = fc
  .array(fc.oneof({ weight: 2, arbitrary: fc.constantFrom(0, 1, 46, 47) }, fc.nat({ max: 255 })), {
    minLength: 1,
    maxLength: 12,
  })
  .map((codes) => String.fromCharCode(...codes));

it("any byte key round-trips through its name", async () => {
  await fc.assert(
    fc.property(bytes, (given) => {
      const key = keyOfBytes(given);
      expect(keyOf(pathOf(key))).toBe(key);
    }),
    { numRuns: 2_000 },
  );
});

it("only keys that are not paths get an etcd: name", () => {
  const names = ["/app/x", "/ä", "/app/", "foo", "//a", "/a/../b", "\0%", "/\xff"].map((text) =>
    pathOf(keyOfBytes(text === "/ä" ? Buffer.from(text).toString("latin1") : text)),
  );
  expect(names).toEqual([
    ...["/app/x", "/ä", "etcd:/app/", "etcd:foo", "etcd://a", "etcd:/a/../b", "etcd:%00%25", "etcd:/%ff"],
  ]);
});

it("a binary key of the maximum size round-trips through its escaped etcd: form", () => {
  const key = keyOfBytes("\xff".repeat(1_500_000));
  expect(keyOf(pathOf(key)) === key).toBe(true);
});

it("rejects a malformed etcd: key name", () => {
  for (const name of ["etcd:", "etcd:%", "etcd:%0", "etcd:%0g", "etcd:\n00", "etcd:ä", "etcd:\n"])
    expect(() => keyOf(name)).toThrow(/bytes of a key/);
});
