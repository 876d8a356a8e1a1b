import type { Edit, Mutation, Promised } from "./mutation.js";

const watchStream = "sdk/src/watch/watch-stream.ts";
const connections = "sdk/src/connection/connections.ts";
const callAttempts = "sdk/src/calls/call-attempts.ts";

/** A bug that ordinary runs with outages find. Runs with a fleet find it too, but take much longer. */
function outage(name: string, wrong: string, violates: Promised, ...edits: Edit[]): Mutation {
  const options = { fleetSessions: 0 };
  return { name, wrong, violates: [violates], caughtBy: "simulator", theme: "outages", options, edits };
}

/** Bugs that only some combinations of a client's path, options and activities show. */
export const connectionMutations: readonly Mutation[] = [
  outage("holder-ignores-silence", "a holder's watch stays on a hung node behind a proxy", "PROGRESS", {
    file: "sdk/src/watch/watch-health.ts",
    find: "isWaiting: () => this.#all.size > 0,",
    replace: "isWaiting: () => this.#awaited.size > 0,",
  }),
  outage("holder-stays-after-failover", "a holder's watch does not follow its session", "PROGRESS", {
    file: "sdk/src/session/session-connection.ts",
    find: 'if (wasFailing) this.#pool.notify("failover");',
    replace: "",
  }),
  outage("serializable-read-is-service", "serializable reads keep a session on a cut-off node", "PROGRESS", {
    file: "sdk/src/session/session-health.ts",
    find: "if (isSerializable(operation)) this.#serializable.add(sequence);",
    replace: "if (isSerializable(operation)) this.#serializable.delete(sequence);",
  }),
  {
    ...outage(
      "handshake-is-duplicated",
      "a slow node is dialled again beside its pending handshake",
      "CLIENT",
      {
        file: connections,
        find: "mayTryOtherAddress && ",
        replace: "",
      },
    ),
    // It takes a fleet to make handshakes slow.
    options: {},
  },
  outage("handshake-is-abandoned", "a search that ends closes the handshakes that it began", "CLIENT", {
    file: connections,
    find: "isUnaccepted(each) && !each.isUsed",
    replace: "!each.isEstablished && !each.isUsed",
  }),
  {
    name: "lagging-node-sends-progress",
    wrong: "a holder stays on a follower that is far behind",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["server/src/api/native/holder-progress.test.ts"],
    edits: [
      {
        file: "server/src/api/native/holder-progress.ts",
        find: "#currentUntilMs = Number.NEGATIVE_INFINITY",
        replace: "#currentUntilMs = Number.POSITIVE_INFINITY",
      },
    ],
  },
  outage(
    "each-of-several-endpoints-is-one-node",
    "behind two balancers, a session stays on a cut-off node",
    "PROGRESS",
    {
      file: "sdk/src/endpoints/endpoint-pool.ts",
      find: "const at = this.#members.indexOf(endpoint);",
      replace: "if (this.given.length > 1) return true;\nconst at = this.#members.indexOf(endpoint);",
    },
  ),
  outage(
    "renewal-has-no-health-check",
    "behind one address, a lease has no spare, and dials again only after a third of the TTL",
    "CLIENT",
    {
      file: callAttempts,
      find: "calls.set(bypass,",
      replace: "if (!isHedged) calls.set(bypass,",
    },
    {
      file: callAttempts,
      find: "this.#hasSeenSilence ? this.#headStartMs() : hedgeDelayMs",
      replace: "2 * hedgeDelayMs",
    },
    {
      file: callAttempts,
      find: "#headStartMs(): number {",
      replace: "#headStartMs(): number { if (this.#call.renewal) return 2 * this.#rules.waitMaxMs;",
    },
    {
      file: "sdk/src/connection/spare.ts",
      find: "pool.members.length === 1",
      replace: "pool.session === undefined",
    },
  ),
  {
    name: "open-stream-serves-watch",
    wrong: "behind a proxy, a watch that no node serves never fails",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["sdk/src/watch/watch-stream.test.ts"],
    edits: [
      {
        file: watchStream,
        find: "else this.#user.unserved(health.failure);",
        replace: "",
      },
    ],
  },
  outage("lapsed-session-is-connected", "`state` stays connected through a loss of quorum", "CLIENT", {
    file: "sdk/src/session/session.ts",
    find: "notify(reason);\n    this.#states.suspended();",
    replace: "notify(reason);",
  }),
  {
    name: "losing-dial-continues",
    wrong: "a hung node keeps a finished process alive",
    violates: ["CLIENT"],
    // Too few simulated runs expose it.
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/connections.test.ts"],
    edits: [
      {
        file: connections,
        find: "if (isUnaccepted(each) && !each.isUsed) each.close();",
        replace: "void each;",
      },
    ],
  },
  {
    name: "each-hello-waits-long",
    wrong: "two hung nodes behind a proxy delay a connect",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["sdk/src/session/session-connection.slow.test.ts"],
    edits: [
      { file: "sdk/src/session/session-connection.ts", find: "this.#pendingHellos > 0", replace: "false" },
    ],
  },
  {
    name: "replaced-cluster-is-polled",
    wrong: "a client looks for its replaced cluster every two seconds, for as long as it runs",
    violates: ["CLIENT"],
    caughtBy: "simulator",
    theme: "history",
    edits: [{ file: "sdk/src/session/session-succession.ts", find: "2 * meanMs", replace: "meanMs" }],
  },
  {
    name: "dead-stream-hides-rebuilt-cluster",
    wrong: "a watch waits for its dead connection to time out, although its cluster has been rebuilt",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/session/availability.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/watch/watch-stream.ts",
        find: ">= bounds.failingWatchKeptMs",
        replace: ">= 100 * bounds.failingWatchKeptMs",
      },
    ],
  },
  {
    name: "hedges-overload-nginx",
    wrong: "a fleet responds to a slow nginx with more streams, and loses its locks",
    violates: ["CLIENT"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/dialler.test.ts"],
    edits: [
      { file: connections, find: "choices.hasWithheld && this.nginx.isQueued(endpoint)", replace: "false" },
    ],
  },
  {
    name: "left-over-connections-overload-nginx",
    wrong: "the unused connections of one failover let the hedges of the next bypass nginx's accept queue",
    violates: ["CLIENT"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/dialler.test.ts"],
    edits: [
      { file: connections, find: "connection.isThroughNginx = this.nginx.isAt(endpoint);", replace: "" },
    ],
  },
  {
    name: "checks-overload-nginx",
    wrong: "a fleet responds to a slow nginx with pings",
    violates: ["CLIENT"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/dialler.test.ts"],
    edits: [
      {
        file: "sdk/src/connection/nginx-pacing.ts",
        find: "return isThroughNginx && !isOnlyRenewal(traffic) &&",
        replace: "return isThroughNginx && isOnlyRenewal(traffic) &&",
      },
    ],
  },
  {
    name: "renewal-waits-at-hung-upstream",
    wrong:
      "a lease expires behind a proxy that has sent its renewal to a hung node, and its checks elsewhere",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/dialler.test.ts"],
    edits: [
      {
        file: "sdk/src/connection/dialler.ts",
        find: 'if (step === "hedgedRequest") this.#resendRenewal(attempt);',
        replace: "",
      },
    ],
  },
  {
    name: "short-lease-waits-for-check",
    wrong: "a distant client loses a short lease while it checks a lost connection",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/dialler.test.ts"],
    edits: [
      {
        file: "sdk/src/connection/connection.ts",
        find: "Math.max(timeoutMs, 2 * this.roundTripMs)",
        replace: "timeoutMs + 2 * this.roundTripMs",
      },
    ],
  },
  {
    name: "renewal-tries-lost-connections-in-turn",
    wrong: "a short lease or session expires after a NAT has forgotten the connections to all nodes",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/dialler.test.ts"],
    edits: [
      {
        file: "sdk/src/connection/dialler.ts",
        find: "this.#connections.checkAll(traffic, waitMaxMs);",
        replace: "",
      },
    ],
  },
  {
    name: "spare-ignores-slowness",
    wrong: "the handshakes of spares delay the sessions that are leaving a failed node",
    violates: ["CLIENT"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/connections.test.ts"],
    edits: [
      {
        file: "sdk/src/connection/spare.ts",
        find: "if (this.#hasPostponed) return undefined;",
        replace: "",
      },
    ],
  },
  {
    name: "each-call-dials",
    wrong: "a busy client dials without a limit while its cluster has no quorum",
    violates: ["CLIENT"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/connections.test.ts"],
    edits: [
      {
        file: "sdk/src/connection/dial-budget.ts",
        find: ">= this.#jitter * delayMs",
        replace: ">= Math.min(0, this.#jitter * delayMs)",
      },
    ],
  },
];
