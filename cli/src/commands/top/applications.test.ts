import { expect, it } from "vitest";
import { applicationsOf } from "./applications.ts";

const counts = (reads) => ({ reads, writes: 0, receivedBytes: 0, sentBytes: 0 });
const source = (id, application, reads) => ({ id, application, user: "", host: "h", ...counts(reads) });
const report = (uptimeMs, total, ...sources) => ({ uptimeMs, load: { total: counts(total), sources } });
const rates = (...pairs) => applicationsOf(pairs, 1).map((each) => [each.application, each.readsPerSecond]);

it("adds up the nodes, and leaves out an application that has stopped", () => {
  const before = report(1, 1_010, source(1, "importer", 1_000), source(2, "reports", 10));
  const now = report(2, 1_035, source(1, "importer", 1_000), source(2, "reports", 30), source(3, "cart", 5));
  const ofOldNode = { before: { uptimeMs: 1 }, now: { uptimeMs: 2 } };
  expect(rates({ before, now }, { before, now }, ofOldNode)).toEqual([
    ["reports", 40],
    ["cart", 10],
  ]);
});

it("starts from zero when a node has restarted, or has forgotten a source", () => {
  const before = report(9, 100, source(1, "cart", 100));
  expect(rates({ before, now: report(1, 7, source(1, "cart", 7)) })).toEqual([["cart", 7]]);
  expect(rates({ before, now: report(10, 110, source(2, "cart", 7)) })).toEqual([
    ["cart", 7],
    [null, 3],
  ]);
});
