import { expect, it } from "vitest";
import { endsLease, planKey, reasonToLeave } from "./import-plan.js";

const bytes = (text) => new TextEncoder().encode(text);
const rules = { changed: true, leased: false, includesState: () => false };
const origin = { createRevision: 1, lease: 7, history: "ours" };
const leases = { 7: { session: false }, 8: { session: true } };

function plan(saved, present) {
  const target = {
    historyId: "ours",
    get: async () => present && { lease: 0, ...present, value: bytes(present.value) },
    leaseStatus: async (lease) => leases[lease],
  };
  return planKey(target, { key: "/k", leased: false, ...saved, value: bytes(saved.value ?? "v") }, rules);
}

it.each([
  ["its live lease", { origin }, { fields: { lease: 7 } }],
  ["the rest of its TTL", { origin: { ...origin, lease: 9 }, remainingMs: 1.5 }, { fields: { ttlMs: 2 } }],
  ["nothing if its TTL has passed", { remainingMs: 0 }, { reason: "lease" }],
  ["nothing if a session held it", { origin: { ...origin, lease: 8 } }, { reason: "lease" }],
  ["nothing in another cluster", { origin: { ...origin, history: "theirs" } }, { reason: "lease" }],
])("a leased key gets %s", async (_, saved, step) =>
  expect(await plan({ leased: true, ...saved })).toMatchObject(step),
);

it("tells which writes take a key's lease away", async () => {
  expect(endsLease(await plan({}, { value: "v", lease: 7 }))).toBe(true);
  expect(endsLease(await plan({}, { value: "other" }))).toBe(false);
  expect(endsLease(await plan({ leased: true, remainingMs: 5 }, { value: "other", lease: 7 }))).toBe(false);
});

it("writes neither an equal key, nor a lower number that was exported with its revisions", async () => {
  expect(await plan({}, { value: "v" })).toEqual({ kind: "same" });
  expect(await plan({ value: "10", origin }, { value: "20" })).toMatchObject({ reason: "progress" });
  expect(await plan({ value: "10" }, { value: "20" })).toMatchObject({ kind: "write" });
});

it("never returns a lock's entry to its lease", () => {
  const exported = { key: "/k", value: bytes(""), leased: true, origin };
  const withState = { ...rules, includesState: () => true };
  expect([true, false].map((isState) => reasonToLeave({ exported, isState }, withState))).toEqual([
    "lease",
    undefined,
  ]);
});
