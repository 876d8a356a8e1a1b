import { describe, expect, it } from "vitest";
import { op } from "#sdk";
import { scenario } from "../simulator/scripts/scenario.ts";

const TTL_MS = 10_000;
const YEAR_MS = 366 * 86_400_000;
/** How late a leader may delete an expired key. */
const LATE_MS = 1_000;

/** The IDs of all leases that are not sessions. */
function leasesOf(client): Promise<number[]> {
  return client.run(async (quorate) => {
    const ids = [];
    for await (const { id, session } of quorate.leases()) if (!session) ids.push(id);
    return ids;
  });
}

/** Expects a key to exist for `atLeastMs` from now, and to be deleted within `atMostMs`. */
async function expectLifetime({ connect, advance }, path: string, atLeastMs: number, atMostMs: number) {
  const reader = await connect({ session: false });
  await advance(atLeastMs);
  expect(await reader.get(path)).toBeDefined();
  await advance(atMostMs - atLeastMs);
  expect(await reader.get(path)).toBeUndefined();
  expect(await leasesOf(reader)).toEqual([]);
}

describe.each([true, false])("with session: %s", (session) => {
  it("a key outlives its closed client, and expires after its TTL", () =>
    scenario(async (scene) => {
      const client = await scene.connect({ session });
      const { lease } = await client.put("/key", "1", { ttlMs: TTL_MS });
      expect((await client.get("/key")).lease).toBe(lease);
      await client.close();
      await expectLifetime(scene, "/key", TTL_MS - 200, TTL_MS + LATE_MS);
    }));

  it("a running client does not keep its key alive", () =>
    scenario(async (scene) => {
      const client = await scene.connect({ session });
      const { path } = await client.put("/events", "1", { ttlMs: TTL_MS, sequential: true });
      await expectLifetime(scene, path, TTL_MS - 200, TTL_MS + LATE_MS);
    }));

  it("one of several conditional puts wins, and the others leave no lease", () =>
    scenario(async ({ connect }) => {
      const client = await connect({ session });
      const puts = [1, 2, 3].map(() => client.put("/key", "", { ttlMs: TTL_MS, ifModRevision: 0 }));
      const results = await Promise.all(puts.map((put) => put.catch(({ code }) => code)));
      expect(results.filter((result) => result === "COMPARE_FAILED")).toHaveLength(2);
      expect(await leasesOf(client)).toEqual([(await client.get("/key")).lease]);
    }));

  it("a put with an unknown outcome expires if it was applied", () =>
    scenario(async (scene) => {
      const { leader, followers } = scene.cluster;
      const client = await scene.connect({ session, at: leader, sessionTtlMs: 60_000 });
      await client.get("/key");
      const heal = scene.cluster.cut(followers, [leader]);
      const put = client.put("/key", "1", { ttlMs: TTL_MS, timeoutMs: 300 });
      const error = await put.catch((error) => error);
      expect(error.code).toBe("OUTCOME_UNKNOWN");
      heal();
      if (session) expect(await client.outcome(error.mutation)).toMatchObject({ result: { path: "/key" } });
      await expectLifetime(scene, "/key", TTL_MS - 3_000, TTL_MS + LATE_MS);
    }));
});

it("a key expires although its client is cut off", () =>
  scenario(async (scene) => {
    const client = await scene.connect({ sessionTtlMs: 2_000, onStateChange: () => undefined });
    await client.put("/key", "1", { ttlMs: TTL_MS });
    const heal = scene.cluster.cut("clients", scene.cluster.names);
    await scene.advance(5_000);
    heal();
    await expectLifetime(scene, "/key", TTL_MS - 5_200, TTL_MS - 5_000 + LATE_MS);
  }));

it("a fenced put is applied only while the lock is held", () =>
  scenario(async ({ connect }) => {
    const client = await connect();
    const { lease, code } = await client.run(async (quorate) => {
      const lock = await quorate.lock("/lock");
      const { lease } = await quorate.fenced(lock).put("/key", "held", { ttlMs: TTL_MS });
      await lock.release();
      const late = quorate.put("/key", "late", { ttlMs: TTL_MS, fence: lock });
      return { lease, code: await late.catch(({ code }) => code) };
    });
    expect(code).toBe("FENCED");
    expect(await leasesOf(client)).toEqual([lease]);
  }));

it("needs only the right to write the key", () =>
  scenario(async ({ connect }) => {
    const anonymous = await connect({ session: false, tls: false });
    const { token } = await anonymous.run(({ auth }) => auth.enable());
    const root = await connect({ token, tls: false });
    const { secret } = await root.run(async ({ auth }) => {
      await auth.setRole("app", { rules: [{ rights: ["write"], path: "/app", recursive: true }] });
      await auth.setUser("app", ["app"]);
      return await auth.createToken("app");
    });
    const client = await connect({ token: secret, tls: false });
    const { lease } = await client.put("/app/key", "", { ttlMs: TTL_MS });
    const denied = client.put("/other", "", { ttlMs: TTL_MS });
    await expect(denied).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    expect(await leasesOf(root)).toEqual([lease]);
  }));

it("a later put replaces the TTL, or removes it", () =>
  scenario(async ({ connect, advance }) => {
    const client = await connect();
    await client.put("/longer", "1", { ttlMs: 2_000 });
    await client.put("/permanent", "1", { ttlMs: 2_000 });
    const { previous } = await client.put("/longer", "2", { ttlMs: TTL_MS, returnPrevious: true });
    expect(previous.text()).toBe("1");
    await client.put("/permanent", "2");
    await advance(TTL_MS - 200);
    expect(await client.get("/longer")).toBeDefined();
    await advance(200 + LATE_MS);
    expect((await client.list("/")).nodes.map(({ path }) => path)).toEqual(["/permanent"]);
    expect(await leasesOf(client)).toEqual([]);
  }));

it("keeps its place in the order of writes", () =>
  scenario(async ({ connect }) => {
    const client = await connect();
    const [earlier, expiring, later] = await client.run((quorate) =>
      Promise.all([quorate.put("/a", ""), quorate.put("/b", "", { ttlMs: TTL_MS }), quorate.put("/c", "")]),
    );
    expect(earlier.revision).toBeLessThan(expiring.revision);
    expect(expiring.revision).toBeLessThan(later.revision);
  }));

it.each([
  ["txn", (quorate) => quorate.txn({ then: [op.put("/key", "", { ttlMs: TTL_MS })] })],
  [
    "a nested txn",
    (quorate) => quorate.txn({ then: [op.txn({ then: [op.put("/key", "", { ttlMs: TTL_MS })] })] }),
  ],
  ["transact", (quorate) => quorate.transact((tx) => tx.put("/key", "", { ttlMs: TTL_MS }))],
])("a key that is put in %s expires", (_, write) =>
  scenario(async (scene) => {
    await (await scene.connect()).run(write);
    await expectLifetime(scene, "/key", TTL_MS - 200, TTL_MS + LATE_MS);
  }),
);

it("a put with the key's own lease keeps the remaining time", () =>
  scenario(async (scene) => {
    const client = await scene.connect();
    const { lease } = await client.put("/key", "1", { ttlMs: TTL_MS, ifModRevision: 0 });
    await scene.advance(TTL_MS / 2);
    await client.put("/key", "2", { lease });
    await expectLifetime(scene, "/key", TTL_MS / 2 - 400, TTL_MS / 2 + LATE_MS);
  }));

it("rounds a TTL up, and rejects invalid options without leaving a lease", () =>
  scenario(async ({ connect }) => {
    const client = await connect();
    const invalid = [
      ...[0, -1, Number.NaN, Infinity, YEAR_MS + 1, "5", null].map((ttlMs) => ({ ttlMs })),
      { ttlMs: TTL_MS, lease: "session" },
      { ttlMs: TTL_MS, lease: 1 },
      { ttlMs: TTL_MS, sequential: true, ifModRevision: 0 },
    ];
    for (const options of invalid) {
      await expect(client.put("/key", "", options)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    }
    expect(await leasesOf(client)).toEqual([]);

    for (const [ttlMs, grantedMs] of [
      [1, 1_000],
      [1_500.2, 1_501],
      [YEAR_MS, YEAR_MS],
    ]) {
      const { lease } = await client.put("/key", "", { ttlMs });
      expect((await client.leaseStatus(lease)).ttlMs).toBe(grantedMs);
    }
  }));
