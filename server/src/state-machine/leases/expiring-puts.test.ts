import { expect, it } from "vitest";
import { authKey, authValue } from "../auth/auth-records.ts";
import { DEADLINES_LEVEL, FIRST_LEASE_ID_MIN, TIMES_LEVEL } from "../limits.ts";
import { compare, del, put, TestMachine, txn } from "../machine.test-support.ts";

function atLevel16(bounds = {}) {
  const t = new TestMachine(bounds);
  t.reachLevel(TIMES_LEVEL);
  t.stamp = { timeMs: 1_000, ledMs: 0 };
  return t;
}

const expiring = (key, ttlMs = 5_000) => put(key, "v", { ttlMs });

it("attaches the key to a new lease with a random ID, and returns it", () => {
  const t = atLevel16();
  const { lease } = t.by("anna", expiring("/a"));
  expect(lease).toBeGreaterThanOrEqual(FIRST_LEASE_ID_MIN);
  expect(t.applied.leasesGranted).toEqual([lease]);
  expect(t.range("/a").entries[0].entry.lease).toBe(lease);
  expect(t.machine.leaseInfo(lease)).toMatchObject({ ttlMs: 5_000, owner: "anna", keyCount: 1 });
  t.run({ kind: "revoke", lease });
  expect([t.text("/a"), t.machine.leaseCount]).toEqual([undefined, 0]);
});

it.each([
  ["a put with a TTL", expiring("/d/a"), 1],
  ["a plain put", put("/d/a"), 0],
  ["a delete", del("/d/a"), 0],
  ["the delete of a subtree", del("/d", { subtree: true }), 0],
])("ends the lease at %s", (_name, body, left) => {
  const t = atLevel16();
  const { lease } = t.run(expiring("/d/a"));
  t.run(body);
  expect(t.applied.leasesEnded).toEqual([lease]);
  expect([t.machine.leaseInfo(lease), t.machine.leaseCount]).toEqual([undefined, left]);
});

it("keeps the lease while any key is attached, also if a transaction moves it to another key", () => {
  const t = atLevel16();
  const { lease } = t.run(expiring("/a"));
  t.run(put("/a", "again", { lease }));
  t.run(txn([], [del("/a"), put("/b", "", { lease }), put("/c", "", { lease })]));
  t.run(del("/b"));
  expect([...t.machine.leaseInfo(lease).keys()]).toEqual(["/c"]);
  t.run(del("/c"));
  expect(t.machine.leaseCount).toBe(0);
});

it("creates no lease for a branch that is not taken, a rejected transaction or a fenced put", () => {
  const t = atLevel16();
  t.run(txn([compare("/a", "version", "greater", 0)], [expiring("/a")]));
  t.run(txn([], [expiring("/a"), put("/b", "", { lease: 99 })]));
  t.run(expiring("/a"), { key: "/lock", token: 1, owner: "firstContender" });
  expect([t.machine.leaseCount, t.machine.keyCount]).toEqual([0, 0]);
});

it("gives a retry the same lease, also after a restart", () => {
  const t = atLevel16();
  const session = t.session();
  const first = t.on(session, 1, expiring("/a"));
  t.flush();
  t.restart();
  expect(t.on(session, 1, expiring("/a"))).toEqual(first);
  expect(t.machine.leaseCount).toBe(2);
});

it("leaves the limit on leases to sessions and grants", () => {
  const t = atLevel16({ countMax: 2 });
  for (const key of ["/a", "/b", "/c"]) expect(t.run(expiring(key)).kind).toBe("put");
  t.session();
  t.lease();
  expect(t.run({ kind: "grant", ttlMs: 1_000, lease: 0, session: false }).code).toBe("LEASES_EXCEEDED");
});

it("counts elapsed time within each term, whatever the wall clocks say", () => {
  const t = atLevel16();
  t.stamp = { timeMs: 1_000, ledMs: 700 };
  const { lease } = t.run(expiring("/a"));
  const leftMs = () => t.machine.leaseInfo(lease).deadlineMs - t.machine.elapsedMs;
  t.stamp = { timeMs: 9e12, ledMs: 1_700 };
  t.run(put("/b"));
  expect(leftMs()).toBe(4_000);

  t.term += 1;
  t.stamp = { timeMs: 5, ledMs: 300 };
  t.run(put("/b"));
  t.flush();
  t.restart();
  expect(leftMs()).toBe(3_700);
  t.stamp = { timeMs: 5, ledMs: 500 };
  t.run(put("/b"));
  expect(leftMs()).toBe(3_500);

  const asOfIndex = t.machine.appliedIndex;
  t.run({ kind: "checkpoint", term: t.term, leases: [{ id: lease, remainingMs: 0 }], asOfIndex });
  expect(leftMs()).toBe(5_000);
});

it("restores such a lease with its remaining time", () => {
  const t = atLevel16();
  t.stamp = { timeMs: 1_000, ledMs: 100 };
  const lease = t.lease({ lease: 77, restored: { remainingMs: 3_000, owner: "anna", endsWithKeys: true } });
  t.run(put("/a", "", { lease }));
  expect(t.machine.leaseInfo(lease).deadlineMs).toBe(3_100);
  t.run(put("/a"));
  expect(t.machine.leaseCount).toBe(0);
});

it("records with each version how long it had to live, also after the lease has ended", () => {
  const t = atLevel16();
  const { lease } = t.run(expiring("/a"));
  t.stamp = { timeMs: 2_000, ledMs: 1_000 };
  t.run(put("/a", "edited", { lease }));
  t.run(put("/a", "permanent"));
  t.flush();
  t.restart();
  const ttlsMs = [1, 2, 3].map((revision) => t.range("/a", { revision }).entries[0].entry.ttlMs);
  expect(ttlsMs).toEqual([5_000, 4_000, undefined]);
});

it.each([
  [DEADLINES_LEVEL, "/shared", "put"],
  [DEADLINES_LEVEL, "/private", "error"],
  [TIMES_LEVEL, "/shared", "error"],
])("at level %i, a user who may write /shared uses another's TTL of %s: %s", (level, key, kind) => {
  const t = atLevel16();
  t.reachLevel(level);
  const rules = [{ rights: ["write"], key: "/shared", recursive: true, deny: false }];
  t.run(put(authKey("role", "shop"), authValue({ administrator: false, rules })));
  t.run(put(authKey("user", "shop"), authValue({ id: "shop", roles: ["shop"] })));
  const { lease } = t.enableAuth("anna").by("anna", expiring(key));
  expect(t.by("shop", put("/shared", "w", { lease })).kind).toBe(kind);
  // That would delete the key, for which the user has no permission.
  expect(t.by("shop", { kind: "revoke", lease }).code).toBe("PERMISSION_DENIED");
});
