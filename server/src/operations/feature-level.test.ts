import { expect, it } from "vitest";
import { put, txn } from "../state-machine/machine.test-support.ts";
import { checkFeatureLevel } from "./feature-level.ts";

const nodeAt = (clusterLevel, older, ready = true) => ({
  machine: { clusterLevel },
  memberList: { namesBelow: () => older },
  readiness: { ready },
});
const expiring = put("/a", "", { ttlMs: 1_000 });

it.each([
  expiring,
  txn([], [], [txn([], [expiring])]),
  { kind: "grant", restored: { endsWithKeys: true } },
  { kind: "raise", revision: 0, continues: ["0123456789abcdef"] },
])("asks to retry a $kind of level 16 until an old state has recorded that level", (body) => {
  expect(checkFeatureLevel(nodeAt(15, ["n2", "n3"]), body).code).toBe("OVERLOADED");
  expect(checkFeatureLevel(nodeAt(16, []), body)).toBeUndefined();
});

it("accepts other commands below level 16", () => {
  expect(checkFeatureLevel(nodeAt(15, ["n2"]), txn([], [put("/a")]))).toBeUndefined();
});

it("asks for a retry while the level may be about to rise", () => {
  const nodes = [nodeAt(16, []), nodeAt(0, ["n2"]), nodeAt(16, ["n2"], false)];
  const lock = put("/l", "", { lock: { kind: "mutex" } });
  expect(nodes.map((node) => checkFeatureLevel(node, lock).code)).toEqual(Array(3).fill("OVERLOADED"));
});

const fence = { key: "/l", token: 1, owner: "firstContender" };

it.each([
  ["a lock", put("/l", "", { lock: { kind: "mutex" } }), undefined],
  ["a lock", { ...expiring, lock: { kind: "mutex" } }, undefined],
  ["a fence of several locks", expiring, { ...fence, others: [fence] }],
  ["a fence of several locks", { kind: "revoke", lease: 1 }, { ...fence, others: [fence] }],
])("rejects %s until all members have level 17 (%#)", (feature, body, given) => {
  const memberList = { namesBelow: (level) => (level === 17 ? ["n3"] : []) };
  expect(checkFeatureLevel({ ...nodeAt(16), memberList }, body, given)).toMatchObject({
    code: "INVALID_ARGUMENT",
    message: expect.stringMatching(`^${feature}.* needs feature level 17.*finish the upgrade.* n3$`),
  });
  expect(checkFeatureLevel(nodeAt(16, []), body, given).code).toBe("OVERLOADED");
  expect(checkFeatureLevel(nodeAt(17, []), body, given)).toBeUndefined();
});

it("accepts the entry and the fence of an older client below level 17", () => {
  const entry = put("/l", "", { sequential: true, lease: 1 });
  expect(checkFeatureLevel(nodeAt(16, ["n2"]), entry, fence)).toBeUndefined();
});
