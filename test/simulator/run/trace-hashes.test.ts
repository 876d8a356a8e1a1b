import { expect, it } from "vitest";
import { TraceHashes } from "./trace-hashes.ts";

it("trace hashes are listed in seed order, keeping the first hash of a repeated seed", () => {
  const hashes = new TraceHashes();
  expect(hashes.add({ seed: 10, traceHash: "aa" })).toBeUndefined();
  expect(hashes.add({ seed: 9, traceHash: "bb" })).toBeUndefined();
  expect(hashes.add({ seed: 10, traceHash: "cc" })).toBe("aa");
  expect(hashes.text()).toBe("9 bb\n10 aa\n");
});
