import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { firstKey } from "../../operations/byte-keys.ts";
import { authOnKey } from "../../state-machine/index.ts";
import { endFromEtcd, keyFromEtcd, keyToEtcd } from "./keys.ts";

const bytes = fc.oneof(
  fc.uint8Array({ minLength: 1, maxLength: 4, max: 3 }),
  fc.uint8Array({ minLength: 1, maxLength: 6 }),
);
const bytesOf = (text: string): Uint8Array => Buffer.from(text, "latin1");

describe("etcd keys", () => {
  it("an etcd key that is a valid path maps to the native key of that path", () => {
    expect(keyFromEtcd(bytesOf("/app/x"))).toBe("/app/x");
    expect(keyToEtcd("/app/x")).toBe("/app/x");
  });

  it("an etcd key round-trips unchanged", async () => {
    await fc.assert(
      fc.property(bytes, (key) => {
        expect(bytesOf(keyToEtcd(keyFromEtcd(key)))).toEqual(Buffer.from(key));
      }),
    );
  });

  it("an etcd key never maps to an internal key", async () => {
    expect(keyFromEtcd(bytesOf(authOnKey)) > firstKey).toBe(true);
    await fc.assert(
      fc.property(bytes, (key) => {
        expect(keyFromEtcd(key).charCodeAt(0)).not.toBe(0);
      }),
    );
    expect(authOnKey < firstKey).toBe(true);
  });

  it("mapped etcd keys keep their byte order", async () => {
    await fc.assert(
      fc.property(bytes, bytes, (left, right) => {
        const [one, other] = [keyFromEtcd(left), keyFromEtcd(right)];
        expect(one < other ? -1 : one > other ? 1 : 0).toBe(Buffer.compare(left, right));
      }),
    );
  });

  it("mapping etcd keys to stored keys preserves which ranges contain them", async () => {
    await fc.assert(
      fc.property(bytes, bytes, bytes, (key, from, end) => {
        const [at, first, last] = [keyFromEtcd(key), keyFromEtcd(from), endFromEtcd(end)];
        const isAfter = Buffer.compare(key, from) >= 0;
        const isOpen = end.length === 1 && end[0] === 0;
        expect(at >= first && (last === "" || (last !== undefined && at < last))).toBe(
          isAfter && (isOpen || Buffer.compare(key, end) < 0),
        );
      }),
    );
  });
});
