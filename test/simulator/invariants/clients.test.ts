import { expect, it } from "vitest";
import { ClientPromises } from "./clients.ts";
import { violationOf } from "./hand-made-run.test-support.ts";
import { progressBounds } from "./progress.ts";

const bounds = progressBounds({ electionTimeoutMs: 1_000, clockDriftMax: 0, latencyMs: 1, jitterMs: 1 });
const ofProbe = { client: "c1.probes", probe: 1, trueMs: 0 };

function started(plan = {}) {
  const promises = new ClientPromises(bounds);
  const defaults = { path: "direct", session: true, sessionTtlMs: 10_000, activities: ["writes"] };
  const tell = (event) => violationOf(() => promises.event({ ...ofProbe, ...event }));
  tell({ kind: "probeStarted", plan: { ...defaults, ...plan } });
  const status = { host: "c1", faultMs: 1_000, sessions: 0, fleetSessions: 0 };
  const poll = (nowMs, more) => promises.poll([{ ...status, ...more }], nowMs);
  return { tell, poll };
}

it("requires a session that cannot have been renewed to be suspended", () => {
  const { tell, poll } = started();
  const at = (nowMs) => violationOf(() => poll(nowMs, { lostSinceMs: 1_000 }));
  tell({ kind: "probeState", state: "connected" });
  expect([at(11_000), at(12_000)]).toEqual([undefined, "CLIENT"]);
  tell({ kind: "probeState", state: "suspended" });
  expect(at(12_000)).toBeUndefined();
});

it.each(["lease", "watch"])("rejects the timeout of a %s only if its client could be served", (what) => {
  const { tell, poll } = started();
  const lostAt = (nowMs) => {
    tell({ kind: "probeTimedOut", what, timeoutMs: 10_000 });
    return violationOf(() => poll(nowMs, { ledSinceMs: 1_000 }));
  };
  expect([lostAt(3_000), lostAt(8_000)]).toEqual([undefined, "CLIENT"]);
});

it("judges a lease from the fault, even if the proxy has not reacted", () => {
  const { tell, poll } = started({ path: "balancer" });
  tell({ kind: "probeTimedOut", what: "lease", timeoutMs: 10_000 });
  expect(violationOf(() => poll(8_000, { ledSinceMs: 1_000 }))).toBe("CLIENT");
});

it("allows no leftovers", () => {
  expect(started().tell({ kind: "probeLeft", after: "close", handles: ["timer"] })).toBe("CLIENT");
});

it("judges a pair behind one address only once the proxy has avoided the failed node for long enough", () => {
  const { poll } = started({ path: "balancer" });
  expect(poll(9_000, { ledSinceMs: 1_000 })).toEqual([]);
  expect(poll(9_000, { ledSinceMs: 1_000, routedSinceMs: 7_000 })).toEqual([]);
  expect(poll(9_000, { ledSinceMs: 1_000, routedSinceMs: 5_000 })).toEqual(["judged writes by balancer"]);
});
