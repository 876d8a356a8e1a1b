import { expect, test } from "vitest";
import { check, type HistoryEvent } from "../index.ts";
import { ISOLATION_LEVELS, type Isolation, includes } from "./isolation.ts";

const append = (key: string, element: number) => ["append", key, element];
const read = (key: string, ...elements: number[]) => ["r", key, elements];

function concurrent(...transactions: unknown[][]): HistoryEvent[] {
  return (["invoke", "ok"] as const).flatMap((type) =>
    transactions.map((value, process) => ({ process, type, f: "txn", value })),
  );
}

const [x1, x2, y1] = [append("x", 1), append("x", 2), append("y", 1)];
const writeSkew = concurrent([read("x"), y1], [read("y"), x1]);

test.each<[string, Isolation, HistoryEvent[]]>([
  ["G1c", "read-committed", concurrent([x1, read("y", 1)], [y1, read("x", 1)])],
  ["G0", "read-committed", concurrent([x1, x2], [append("x", 3), read("x", 1, 3)])],
  ["reordered-appends", "read-committed", concurrent([x1, x2], [append("x", 3)], [read("x", 2, 1, 3)])],
  ["internal", "snapshot", concurrent([x1], [read("x"), read("x", 1)])],
  ["G-single", "snapshot", concurrent([x1, y1], [read("x", 1), read("y")])],
  ["lost-update", "snapshot", concurrent([read("x"), x1], [read("x"), x2])],
  ["lost-update", "snapshot", concurrent([read("x"), x1], [read("x"), x2], [read("x", 1, 2)])],
  ["G-nonadjacent", "snapshot", concurrent([x1], [y1], [read("x", 1), read("y")], [read("x"), read("y", 1)])],
  ["G2", "serializable", writeSkew],
  ["G-single-realtime", "strict-serializable", [...concurrent([x1]), ...concurrent([read("x")])]],
])("%s is forbidden from %s on, and allowed below", (name, weakest, history) => {
  for (const isolation of ISOLATION_LEVELS) {
    const { verdict, anomalies = [] } = check(history, { name: "list-append", isolation });
    expect([isolation, verdict]).toEqual([isolation, includes(isolation, weakest) ? "illegal" : "ok"]);
    const names = anomalies.map((anomaly) => anomaly.name);
    if (verdict === "illegal") expect(names).toContain(name);
    expect(names.includes("G2")).toBe(name === "G2" && verdict === "illegal");
  }
});

test("the default is strict serializability, and a hint names the level that holds", () => {
  expect(check(writeSkew, "list-append").explanation).toMatch(/^hint: .* --isolation snapshot$/m);
  expect(check(concurrent([read("x")]), "list-append").explanation).toMatch(/^ok: strictly serializable/);
});

test("a transaction is shown with the read that contradicts it", () => {
  expect(check(concurrent([x1, read("x"), y1]), "list-append").explanation).toContain(
    "append x 1, r x [], append y 1",
  );
});

test("snapshot isolation asks for a final read if the order of some appends is unknown", () => {
  const { explanation } = check(concurrent([x1], [x2], [read("x")]), {
    name: "list-append",
    isolation: "snapshot",
  });
  expect(explanation).toMatch(/^ok: .*read every key at the end$/s);
});

test("rejects an unknown level, one for another model, and one that contradicts realtime", () => {
  const isolation = "strict-serializable";
  expect(() => check(writeSkew, { name: "list-append", isolation: "si" as never })).toThrow(
    "one of read-committed",
  );
  expect(() => check(writeSkew, { name: "multi-register", isolation })).toThrow("applies only to");
  expect(() => check(writeSkew, { name: "list-append", isolation, realtime: false })).toThrow("contradicts");
});

test.each<Isolation>(["read-committed", "snapshot", "serializable"])(
  "at %s, a hint names a committed append that even later reads lack",
  (isolation) => {
    const explain = (history: HistoryEvent[]) =>
      check(history, { name: "list-append", isolation }).explanation;
    const [write, stale, fresh] = [concurrent([x1]), concurrent([read("x")]), concurrent([read("x", 1)])];
    expect(explain([...write, ...stale])).toMatch(
      /^hint: even later reads lack 1 committed append, such as append x 1 on line 1;/m,
    );
    const harmless = [
      [...write, ...stale, ...fresh],
      [...stale, ...write],
      concurrent([x1], [read("x")]),
      [
        ...write.map((event): HistoryEvent => (event.type === "ok" ? { ...event, type: "info" } : event)),
        ...stale,
      ],
    ];
    for (const history of harmless) expect(explain(history)).not.toContain("hint");
  },
);
