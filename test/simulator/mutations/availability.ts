import type { Overrides } from "../run/options.js";
import { type Edit, type Mutation, unitTested } from "./mutation.js";

const PIPELINE_TESTS = "sdk/src/session/write-pipeline.slow.test.ts";
const AVAILABILITY_TESTS = "sdk/src/session/availability.slow.test.ts";
const CONNECTION_TESTS = "sdk/src/connection/connections.slow.test.ts";
const LEADERSHIP = "server/src/node/members/leadership";

/** A bug that makes clients wait for longer than the promised recovery time. */
function late(name: string, wrong: string, edit: Edit, options: Overrides = { fleetSessions: 0 }): Mutation {
  return {
    name,
    wrong,
    violates: ["PROGRESS"],
    caughtBy: "simulator",
    theme: "outages",
    options,
    edits: [edit],
  };
}

const tested = unitTested("PROGRESS");

/** Bugs that leave clients unserved although a majority works. */
export const availabilityMutations: readonly Mutation[] = [
  late(
    "fleet-suspects-slowly",
    "each session of a node delays the suspicion of the others by 50 ms",
    {
      file: "sdk/src/endpoints/fleet-pacing.ts",
      find: "this.#place * this.spreadMs();",
      replace: "this.#place * 25 * this.spreadMs();",
    },
    { fleetSessions: 100 },
  ),
  late("session-stays-with-unreachable-leader", "a session leaves a silent node only if another node leads", {
    file: "sdk/src/session/session-connection.ts",
    find: "(isStopping && this.#isConnected)",
    replace:
      "((isStopping || opened.welcome.leaderEndpoint === this.#stream?.endpoint) && this.#isConnected)",
  }),
  late("lock-waiter-gets-no-heartbeats", "a lock waiter does not notice that its node is silent", {
    file: "sdk/src/watch/watcher.ts",
    find: "!this.isOfLock || this.awaitsTurn",
    replace: "!this.isOfLock",
  }),
  late("idle-watch-ignores-silence", "a watch does not notice that its node is silent", {
    file: "sdk/src/watch/watch-health.ts",
    find: "isWaiting: () => this.#all.size > 0,",
    replace: "isWaiting: () => false,",
  }),
  late("heartbeat-needs-no-quorum", "the heartbeats of a node that is cut off report no problem", {
    file: "server/src/client-services.ts",
    find: "operations.quorum.confirm()",
    replace: "Promise.resolve()",
  }),
  tested(
    "backlog-expires-session",
    "a session expires while its node does not read its keepalives",
    "server/src/api/native/streams.slow.test.ts",
    { file: "server/src/api/native/session-intake.ts", find: "this.#renewSession();", replace: "" },
  ),
  tested(
    "ping-needs-no-quorum",
    "a node that is cut off from the majority confirms pings",
    "server/src/api/native/cluster/cluster-service.test.ts",
    {
      file: "server/src/api/native/cluster/cluster-service.ts",
      find: "if (request.confirm) await quorum.confirm();",
      replace: "",
    },
  ),
  tested("retiring-ends-calls", "a health verdict ends the calls on its connection", CONNECTION_TESTS, {
    file: "sdk/src/calls/call-health.ts",
    find: "known.delete(connection);",
    replace: "connection.channel.close();",
  }),
  tested("one-way-link-counts-as-service", "heartbeats hide that requests are lost", AVAILABILITY_TESTS, {
    file: "sdk/src/session/session-health.ts",
    find: " && receivesRequests",
    replace: "",
  }),
  late(
    "read-waits-for-silent-node",
    "a read without a session waits out its share of the timeout at each node",
    {
      file: "sdk/src/calls/call-attempts.ts",
      find: "if (mutation || isBypassed) return;",
      replace: "if (timeoutMs > 0) return;",
    },
  ),
  tested("dials-one-at-a-time", "a dark endpoint delays a new client by a second", AVAILABILITY_TESTS, {
    file: "sdk/src/endpoints/fleet-pacing.ts",
    find: "return bounds.dialHeadStartMs +",
    replace: "return bounds.redialMs +",
  }),
  tested(
    "far-node-kept",
    "a client uses a far node although it has measured a near one",
    AVAILABILITY_TESTS,
    {
      file: "sdk/src/endpoints/proximity.ts",
      find: "if (ownMs <= bounds.nearMs) return false;",
      replace: "return false;",
    },
  ),
  tested(
    "fleet-surveys-at-once",
    "one watch event makes all clients behind a proxy ping the nodes together",
    "sdk/src/endpoints/proximity.test.ts",
    { file: "sdk/src/endpoints/proximity.ts", find: "Math.random() * bounds.moveRetryMs", replace: "0" },
  ),
  tested(
    "foreign-rejection-is-final",
    "one authentication error from another cluster ends a lock",
    AVAILABILITY_TESTS,
    {
      file: "sdk/src/endpoints/rejections.ts",
      find: ' && this.#known.history.id === ""',
      replace: "",
    },
  ),
  tested(
    "download-counts-as-silence",
    "a client leaves a node whose large response is still arriving",
    "sdk/src/connection/connection-health.test.ts",
    {
      file: "sdk/src/connection/connection-health.ts",
      find: "silence.hasProgressed() ? 0 : silence.steps + 1",
      replace: "silence.steps + 1",
    },
  ),
  tested(
    "slow-responses-shrink-window",
    "the write window shrinks whatever delays the responses",
    PIPELINE_TESTS,
    {
      file: "sdk/src/session/operation-queue.ts",
      find: "succeeded(queuedMs)",
      replace: "succeeded(nowMs - operation.sentAtMs)",
    },
  ),
  tested(
    "rejected-watch-waits-twice",
    "a watch waits for a full backoff after it has waited for its rejection",
    "sdk/src/watch/watch-stream.test.ts",
    { file: "sdk/src/watch/watch-stream.ts", find: "performance.now() - openedAtMs", replace: "0" },
  ),
  tested(
    "rejected-watch-pauses-too-long",
    "the pauses after two nodes without a quorum exceed the recovery time",
    "sdk/src/watch/watch-stream.test.ts",
    { file: "sdk/src/watch/watch-stream.ts", find: "() => 0.5", replace: "Math.random" },
  ),
  tested("invalid-write-shrinks-window", "a malformed write counts as an overload", PIPELINE_TESTS, {
    file: "sdk/src/session/write-pipeline.ts",
    find: "later.isOrphaned = true;",
    replace: "later.isOrphaned = false;",
  }),
  tested(
    "abandoned-lock-is-sent",
    "a lock that timed out in an outage is sent after it",
    "sdk/src/session/abandoned-work.slow.test.ts",
    {
      file: "sdk/src/session/operation-queue.ts",
      find: "operation.withdrawal = reason;",
      replace: "",
    },
  ),
  tested(
    "backlog-prevents-close",
    "a session with pending writes is left to expire",
    "sdk/src/session/session.slow.test.ts",
    {
      file: "sdk/src/session/session-closer.ts",
      find: "&& dropBacklog()",
      replace: "&& !dropBacklog()",
    },
  ),
  tested(
    "leader-blames-equally-bad-links",
    "equal loss on all links is reported as the leader's fault",
    `${LEADERSHIP}/bad-link-warning.ci.test.ts`,
    {
      file: `${LEADERSHIP}/bad-link-warning.ts`,
      find: "Math.min(GOOD_SCORE_MAX, latePercent / SCORE_RATIO_MIN)",
      replace: "100",
    },
  ),
  tested(
    "preferred-despite-bad-links",
    "a preferred node with bad links gets the leadership",
    `${LEADERSHIP}/leader-preference.test.ts`,
    {
      file: `${LEADERSHIP}/leader-preference.ts`,
      find: "!this.#hasWorseLinks(id)",
      replace: "id > 0",
    },
  ),
];
