import type { Edit, Mutation, Promised } from "./mutation.js";

const watchStream = "sdk/src/watch/watch-stream.ts";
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
    find: "isWaiting: () => ids.all.size > 0,",
    replace: "isWaiting: () => ids.awaited.size > 0,",
  }),
  outage("holder-stays-after-failover", "a holder's watch does not follow its session", "PROGRESS", {
    file: "sdk/src/session/session-connection.ts",
    find: 'if (wasFailing) pool.notify("failover");',
    replace: "",
  }),
  outage("serializable-read-is-service", "serializable reads keep a session on a cut-off node", "PROGRESS", {
    file: "sdk/src/session/session-stream.ts",
    find: "if (isSerializable(operation)) this.#serializable.add(sequence);",
    replace: "if (isSerializable(operation)) this.#serializable.delete(sequence);",
  }),
  {
    name: "only-address-is-one-node",
    wrong: "calls at one address stay on a cut-off node",
    violates: ["CLIENT"],
    // Too few simulated runs expose it.
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/connections.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/endpoints/endpoint-pool.ts",
        find: "&& !this.isOneNode(endpoint)",
        replace: "&& this.isBalancer(endpoint)",
      },
    ],
  },
  outage("open-stream-serves-watch", "behind a proxy, a watch that no node serves never fails", "PROGRESS", {
    file: watchStream,
    find: "else this.#user.unserved(health.failure);",
    replace: "",
  }),
  outage("lapsed-session-is-connected", "`state` stays connected through a loss of quorum", "CLIENT", {
    file: "sdk/src/session/session.ts",
    find: "listener(reason);\n    this.#states.suspended();",
    replace: "listener(reason);",
  }),
  outage("losing-dial-continues", "a hung node keeps a finished process alive", "CLIENT", {
    file: callAttempts,
    find: "({ isAbandoned }) => isAbandoned",
    replace: "() => false",
  }),
  {
    name: "each-hello-waits-long",
    wrong: "two hung nodes behind a proxy delay a connect",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["sdk/src/session/session-connection.slow.test.ts"],
    edits: [{ file: "sdk/src/session/session-connection.ts", find: "next: 400", replace: "next: 1_400" }],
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
    name: "each-call-dials",
    wrong: "a busy client dials without a limit while its cluster has no quorum",
    violates: ["CLIENT"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/connections.slow.test.ts"],
    edits: [{ file: "sdk/src/connection/connections.ts", find: ", dialAtMs - nowMs", replace: "" }],
  },
  {
    name: "cancelled-dial-keeps-its-turn",
    wrong: "short-lived watches delay the dials of later watches without a limit",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["sdk/src/connection/connections.slow.test.ts"],
    edits: [{ file: "sdk/src/connection/connections.ts", find: "-= bounds.dialIntervalMs", replace: "-= 0" }],
  },
];
