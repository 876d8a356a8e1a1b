import { expect, it } from "vitest";
import { Alarms } from "../cluster/alarms.ts";
import { Reports } from "./reports.ts";

/** The response of a healthy voter, with `differences` overriding its status. */
function get(url: string, differences: object = {}, unreadyReason?) {
  const budget = { isLow: false };
  const node = {
    readiness: { ready: true, reason: "ok" },
    leader: 1,
    status: { id: 1 },
    isLearner: false,
    disk: budget,
    memory: budget,
  };
  const [path = "", query] = url.split("?");
  const differing = { ...node, ...differences } as never;
  const alarms = new Alarms(differing, { state: { raisedAlarms: [], isFull: false } } as never);
  return new Reports(differing, alarms, { unreadyReason }).find(path, new URLSearchParams(query));
}

const ok = { status: 200, body: "ok\n" };

it("a node that lacks space is alive and ready, and not healthy", () => {
  for (const full of [{ disk: { isLow: true } }, { memory: { isLow: true } }]) {
    expect([get("/livez", full), get("/readyz", full)]).toEqual([ok, ok]);
    expect(get("/health", full)).toEqual({ status: 503, body: { health: "false", reason: "ALARM NOSPACE" } });
    expect(get("/health?exclude=NOSPACE", full)?.status).toBe(200);
  }
});

it("a node without a leader fails only the check that needs one", () => {
  const alone = { leader: 0, readiness: { ready: false, reason: "no leader" } };
  expect(get("/health", alone)).toEqual({ status: 503, body: { health: "false", reason: "RAFT NO LEADER" } });
  expect(get("/readyz", alone)?.status).toBe(503);
  expect(get("/readyz/linearizable_read", alone)).toEqual({
    status: 503,
    body: "[-]linearizable_read failed: no leader\n\n",
  });
  for (const url of ["/livez", "/readyz?exclude=linearizable_read", "/readyz/serializable_read"]) {
    expect(get(url, alone)).toEqual(ok);
  }
});

it("a node that is turning authentication on is alive, but neither healthy nor ready", () => {
  expect(
    ["/livez", "/health", "/readyz"].map((url) => get(url, {}, "turning authentication on")?.status),
  ).toEqual([200, 503, 503]);
});

it("a learner is not ready, unless that check is left out", () => {
  expect(get("/readyz", { isLearner: true })?.status).toBe(503);
  expect(get("/readyz?exclude=non_learner", { isLearner: true })).toEqual(ok);
});

it("a health probe lists its checks on request, and rejects unknown checks", () => {
  expect(get("/livez?verbose")).toEqual({ status: 200, body: "[+]serializable_read ok\nok\n" });
  expect(get("/livez/linearizable_read")).toBeUndefined();
});
