import { expect, it } from "vitest";
import { readJobTimes } from "./hold-options.ts";

it.each([
  [undefined, undefined, { sessionTtlMs: 15_000, silenceMs: 8_500, killGraceMs: 5_000 }],
  ["3s", undefined, { sessionTtlMs: 3_000, silenceMs: 1_700, killGraceMs: 1_000 }],
  ["1m", undefined, { sessionTtlMs: 60_000, silenceMs: 49_000, killGraceMs: 5_000 }],
  [undefined, "32s", { sessionTtlMs: 45_000, silenceMs: 8_500, killGraceMs: 32_000 }],
  ["2s", "100ms", { sessionTtlMs: 2_000, silenceMs: 1_700, killGraceMs: 100 }],
])("--ttl %s with --kill-grace %s ends a job within the TTL", (ttl, killGrace, times) => {
  expect(readJobTimes({ ttl, killGrace })).toEqual(times);
});

it("rejects a grace period that does not fit in the given TTL", () => {
  expect(() => readJobTimes({ ttl: "5s", killGrace: "5s" })).toThrow("raise --ttl or lower --kill-grace");
});
