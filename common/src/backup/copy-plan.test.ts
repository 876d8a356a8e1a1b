import { expect, it } from "vitest";
import { endsLease, planKey, reasonToLeave, rollbackRules } from "./copy-plan.ts";

const bytes = (text) => new TextEncoder().encode(text);
const rules = { changed: true, leased: false, includesState: () => false };
const origin = { createRevision: 1, lease: 7, history: "ours" };
const leases = { 7: { session: false }, 8: { session: true } };

let probes = 0;

function plan(saved, present, given = rules) {
  const target = {
    historyId: "ours",
    get: async () => present && { lease: 0, ...present, value: bytes(present.value) },
    has: async (key) => ++probes > 0 && present?.isCounter === true && key === "/k/ids-record",
    leaseStatus: async (lease) => leases[lease],
  };
  const exported = { key: "/k", leased: false, ...saved, value: bytes(saved.value ?? "v") };
  return planKey(target, { exported, role: "data" }, given);
}

it.each([
  ["its live lease", { origin }, { fields: { lease: 7 } }],
  [
    "the rest of its TTL",
    { origin: { ...origin, lease: 9 }, remainingMs: 1_500.5 },
    { fields: { ttlMs: 1_501 } },
  ],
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

it("writes a lower number, and a key whose TTL differs, but not an equal key", async () => {
  const expiring = { leased: true, remainingMs: 5_000 };
  expect(await plan({}, { value: "v" })).toEqual({ kind: "same" });
  expect(await plan(expiring, { value: "v", lease: 9, ttlMs: 5_000 })).toEqual({ kind: "same" });
  expect(await plan(expiring, { value: "v", lease: 9, ttlMs: 9e6, remainingMs: 8e6 })).toMatchObject({
    kind: "write",
  });
  expect(await plan({ value: "10", origin }, { value: "20" })).toMatchObject({ kind: "write" });
});

it("takes a key that was imported from an earlier export for unchanged", async () => {
  const present = { value: "v", lease: 9, ttlMs: 9e6, remainingMs: 5e6 };
  expect(await plan({ leased: true, remainingMs: 5e6 - 300 }, present)).toEqual({ kind: "same" });
  expect(await plan({ leased: true, remainingMs: 9e6 }, present)).toMatchObject({ kind: "write" });
  const ending = { value: "v", lease: 9, ttlMs: 15_000, remainingMs: 11_000 };
  expect(await plan({ leased: true, remainingMs: 15_000 }, ending)).toMatchObject({ kind: "write" });
});

it.each([
  ["10", { kind: "leave", reason: "recipe" }],
  ["20", { kind: "same" }],
  ["30", { kind: "write", isGuarded: true }],
])("never lowers a counter of 20 that only the cluster has marked: %s", async (value, step) =>
  expect(await plan({ value }, { value: "20", isCounter: true })).toMatchObject(step),
);

it("looks for the record of a counter only if a number would go down", async () => {
  const before = probes;
  for (const present of [undefined, { value: "10" }, { value: "5" }])
    await plan({ value: "10", origin }, present);
  expect(probes).toBe(before);
});

const versions = {
  permanent: {},
  expiring: { leased: true, origin: { ...origin, lease: 9 }, remainingMs: 5_000 },
  leased: { leased: true, origin },
};

it.each([
  ["permanent", { lease: 10, ttlMs: 1_000 }, {}],
  ["permanent", { lease: 8 }, {}],
  ["expiring", {}, { ttlMs: 5_000 }],
  ["expiring", { lease: 10, ttlMs: 1_000 }, { ttlMs: 5_000 }],
  ["expiring", { lease: 9, ttlMs: 1_000 }, { lease: 9 }],
  ["leased", { lease: 8 }, { lease: 8 }],
  ["leased", { lease: 10, ttlMs: 1_000 }, { lease: 7 }],
])("a rollback to a %s version of a key that has %o writes it with %o", async (version, present, fields) =>
  expect((await plan(versions[version], { value: "now", ...present }, rollbackRules)).fields).toEqual(fields),
);

it("never returns a lock's entry to its lease", () => {
  const exported = { key: "/k", value: bytes(""), leased: true, origin };
  const withState = { ...rules, includesState: () => true };
  expect(["state", "data"].map((role) => reasonToLeave({ exported, role }, withState))).toEqual([
    "lease",
    undefined,
  ]);
});
