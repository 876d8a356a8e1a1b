import { expect, it } from "vitest";
import { put, TestMachine } from "../machine.test-support.ts";
import { leaseAliasOf } from "./lease-aliases.ts";

const ids = ["7587869753155676939", "7587869753155676940", "-5"] as const;

it("lease aliases are stable across versions", () => {
  expect(ids.map(leaseAliasOf)).toMatchInlineSnapshot(`
    [
      3404555550314314,
      3985657229744810,
      2811972057942343,
    ]
  `);
});

it("from feature level 14, a numeric alias resolves to its lease, unless another lease has that number as its ID", () => {
  const t = new TestMachine();
  for (const lease of ids) t.lease({ lease, allowsAnyId: true });
  const attach = (id: (typeof ids)[number]) =>
    t.run(put("/k", "", { lease: leaseAliasOf(id) })).kind === "put" &&
    t.range("/k").entries[0]?.entry?.lease;
  expect(ids.map(attach)).toEqual([false, false, false]);
  t.reachLevel(14);
  t.flush();
  t.restart();
  expect(ids.map(attach)).toEqual(ids);
  t.run({ kind: "revoke", lease: leaseAliasOf(ids[0]) });
  const chosen = t.lease({ lease: leaseAliasOf(ids[1]) });
  expect(ids.map(attach)).toEqual([false, chosen, "-5"]);
});
