import { describe, expect, test } from "vitest";
import { seededRandom } from "../random/seeded-random.ts";
import { anomaliesIn, generateTransactions, writeTransactions } from "../soundness/transactions.ts";

type Step = readonly ["append", string, number] | readonly ["r", string, readonly number[]];

let process = 1_000_000;

/** Builds a history of fully concurrent transactions, so that only their reads constrain their order. */
function concurrent(...transactions: (readonly Step[])[]): string[] {
  const events = transactions.map((steps) => {
    const value = steps.map(([f, key, what]) => [f, key, f === "r" ? null : what]);
    return { process: process++, type: "invoke", f: "txn", value };
  });
  const completions = events.map((event, at) => ({ ...event, type: "ok", value: transactions[at] }));
  return [...events, ...completions].map((event) => JSON.stringify(event));
}

const append = (key: string, element: number): Step => ["append", key, element];
const read = (key: string, ...elements: number[]): Step => ["r", key, elements];

const injected: readonly [name: string, history: readonly string[]][] = [
  [
    "G0",
    concurrent(
      [append("a", 1), append("b", 1)],
      [append("a", 2), append("b", 2)],
      [read("a", 1, 2), read("b", 2, 1)],
    ),
  ],
  ["G1b", concurrent([append("a", 1), append("a", 2)], [read("a", 1)], [read("a", 1, 2)])],
  ["G1c", concurrent([append("a", 1), read("b", 1)], [append("b", 1), read("a", 1)])],
  ["G-single", concurrent([append("a", 1), append("b", 1)], [read("a", 1), read("b")], [read("b", 1)])],
  ["G2", concurrent([read("a"), append("b", 1)], [read("b"), append("a", 1)], [read("a", 1), read("b", 1)])],
  [
    "G-single-realtime",
    [...concurrent([append("a", 1)]), ...concurrent([read("a")]), ...concurrent([read("a", 1)])],
  ],
  // The anomaly is that the append is never read.
  ["G-single-realtime", [...concurrent([append("a", 1)]), ...concurrent([read("a")])]],
  ["G-single-realtime", [...concurrent([append("a", 1)]), ...concurrent([append("a", 2), read("a", 2)])]],
  ["internal", concurrent([append("a", 1), read("a")])],
  ["internal", concurrent([append("a", 1)], [read("a"), read("a", 1)])],
  ["internal", concurrent([read("a", 1), append("a", 1)])],
  ["incompatible-order", concurrent([append("a", 1)], [append("a", 2)], [read("a", 1, 2)], [read("a", 2)])],
  ["duplicate-elements", concurrent([append("a", 1)], [read("a", 1, 1)])],
  ["phantom", concurrent([read("a", 7)])],
  [
    "G1a",
    [
      '{"process":"x","type":"invoke","f":"txn","value":[["append","a",1]]}',
      '{"process":"x","type":"fail","f":"txn"}',
      ...concurrent([read("a", 1)]),
    ],
  ],
];

describe("anomaly classification", () => {
  test.each(injected)("detects the anomaly %s", (name, history) => {
    expect(anomaliesIn(history.join("\n"))).toContain(name);
  });

  test("detects each anomaly among two hundred valid transactions", () => {
    const shape = { operations: 200, clients: 10, keys: 1, indeterminate: 0.02, values: 0 };
    const right = writeTransactions(generateTransactions(seededRandom(1), shape));
    expect(anomaliesIn(right)).toEqual([]);
    for (const [name, history] of injected) {
      expect(anomaliesIn(`${right}\n${history.join("\n")}`)).toContain(name);
    }
  });
});

test("real-time anomalies are allowed when real-time order is not checked", () => {
  const stale = [...concurrent([append("a", 1)]), ...concurrent([read("a")]), ...concurrent([read("a", 1)])];
  expect(anomaliesIn(stale.join("\n"), "serializable")).toEqual([]);
});

test("rejects an element appended twice to a key, since its writer would be ambiguous", () => {
  expect(() => anomaliesIn(concurrent([append("a", 1)], [append("a", 1)]).join("\n"))).toThrow(
    /expected an element that is appended to a only once, found 1/,
  );
});
