import { describe, expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.js";

// These tests check the invariants that sdk/src/client/expiring-put.ts states.

const TTL_MS = 10_000;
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

/** Starts a put of `/key`, and calls `fault` between the grant of its lease and the write. */
function putWithFault(client, options, fault: () => void) {
  return client.run((quorate) => {
    const grantLease = quorate.grantLease;
    quorate.grantLease = async (...args) => {
      quorate.grantLease = grantLease;
      const lease = await quorate.grantLease(...args);
      fault();
      return lease;
    };
    return quorate.put("/key", "1", options);
  });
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

  it("a grant without a response is a definite failure, and its lease expires", () =>
    scenario(async ({ cluster, connect, advance }) => {
      const { leader, followers } = cluster;
      const client = await connect({ session, at: leader, sessionTtlMs: 60_000 });
      await client.get("/key");
      const heal = cluster.freeze(followers);
      const error = await client.put("/key", "", { ttlMs: TTL_MS, timeoutMs: 300 }).catch((error) => error);
      expect(error).toMatchObject({ code: "DEADLINE_EXCEEDED", outcome: "did-not-happen" });
      heal();
      await advance(1_000);
      expect(await leasesOf(client)).toHaveLength(1);
      expect(await client.get("/key")).toBeUndefined();
      await advance(TTL_MS);
      expect(await leasesOf(client)).toEqual([]);
    }));

  it("a put with an unknown outcome keeps its lease", () =>
    scenario(async (scene) => {
      const { leader, followers } = scene.cluster;
      const client = await scene.connect({ session, at: leader, sessionTtlMs: 60_000 });
      let heal: () => void;
      const put = putWithFault(client, { ttlMs: TTL_MS, timeoutMs: 300 }, () => {
        heal = scene.cluster.cut(followers, [leader]);
      });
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

it("a key gets its TTL if the leader is killed between the grant and the put", () =>
  scenario(async (scene) => {
    const client = await scene.connect();
    await putWithFault(client, { ttlMs: TTL_MS }, () => scene.cluster.kill(scene.cluster.leader));
    await expectLifetime(scene, "/key", 0.9 * TTL_MS, TTL_MS + 3 * LATE_MS);
  }));

it.each([
  ["is nearly used up", 0.7 * TTL_MS],
  ["expires", 1.5 * TTL_MS],
])("a key gets its TTL, and is written once, if its lease %s before the put arrives", (_, outageMs) =>
  scenario(async (scene) => {
    const client = await scene.connect({ sessionTtlMs: 60_000 });
    let heal: () => void;
    const put = putWithFault(client, { ttlMs: TTL_MS, timeoutMs: 60_000 }, () => {
      heal = scene.cluster.cut("clients", scene.cluster.names);
    });
    await scene.advance(outageMs);
    heal();
    const { lease } = await put;
    expect(await client.get("/key")).toMatchObject({ version: 1, lease });
    await expectLifetime(scene, "/key", TTL_MS - 200, TTL_MS + LATE_MS);
  }),
);

it("the grant and the put share one timeout", () =>
  scenario(
    async ({ connect }) => {
      const client = await connect();
      // One write takes two round trips, to the leader and from there to a follower: 400 ms.
      await client.put("/key", "", { timeoutMs: 650 });
      await expect(client.put("/key", "", { ttlMs: TTL_MS, timeoutMs: 650 })).rejects.toThrow("gave up");
    },
    { latencyMs: 100 },
  ));

it("a put is not sent if its lease arrives after the timeout", () =>
  scenario(async ({ connect, advance }) => {
    const client = await connect();
    const late = client.put("/key", "", { ttlMs: TTL_MS, timeoutMs: 1 });
    await expect(late).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED", outcome: "did-not-happen" });
    await advance(100);
    expect(await client.get("/key")).toBeUndefined();
    expect(await leasesOf(client)).toEqual([]);
  }));

it("an aborted put is cancelled, and writes nothing", () =>
  scenario(async ({ connect, advance }) => {
    const client = await connect();
    const abortAt = (controller) => ({ ttlMs: TTL_MS, signal: controller.signal });
    const between = new AbortController();
    const put = putWithFault(client, abortAt(between), () => between.abort());
    await expect(put).rejects.toMatchObject({ code: "CANCELLED" });
    await advance(100);
    expect(await leasesOf(client)).toEqual([]);

    const duringGrant = client.run(async (quorate, sleep) => {
      const controller = new AbortController();
      void sleep(1).then(() => controller.abort());
      await quorate.put("/key", "", abortAt(controller));
    });
    await expect(duringGrant).rejects.toMatchObject({ code: "CANCELLED", outcome: "did-not-happen" });
    await advance(100);
    expect(await client.get("/key")).toBeUndefined();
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

it("follows earlier writes, and does not hold back later ones", () =>
  scenario(async ({ connect }) => {
    const client = await connect();
    const [earlier, expiring, later] = await client.run((quorate) =>
      Promise.all([quorate.put("/a", ""), quorate.put("/b", "", { ttlMs: TTL_MS }), quorate.put("/c", "")]),
    );
    expect(earlier.revision).toBeLessThan(later.revision);
    expect(later.revision).toBeLessThan(expiring.revision);
  }));

it("rounds a TTL up, and rejects invalid options without leaving a lease", () =>
  scenario(async ({ connect }) => {
    const client = await connect();
    const invalid = [
      ...[0, -1, Number.NaN, Infinity, 86_400_001, "5", null].map((ttlMs) => ({ ttlMs })),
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
      [86_400_000, 86_400_000],
    ]) {
      const { lease } = await client.put("/key", "", { ttlMs });
      expect((await client.leaseStatus(lease)).ttlMs).toBe(grantedMs);
    }
  }));
