import type { Edit, Mutation, Promised } from "./mutation.ts";

const connections = "sdk/src/connection/connections.ts";
const callAttempts = "sdk/src/calls/call-attempts.ts";

/** A bug that ordinary runs with outages find. Runs with a fleet find it too, but take much longer. */
function outage(name: string, wrong: string, violates: Promised, ...edits: Edit[]): Mutation {
  const options = { fleetSessions: 0 };
  return { name, wrong, violates: [violates], theme: "outages", options, edits };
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
      find: "races ? this.#dialler.headStartMs(connection) : hedgeDelayMs",
      replace: "hedgeDelayMs && 2 * hedgeDelayMs",
    },
    {
      file: "sdk/src/connection/dialler.ts",
      find: "}: Connection): number {",
      replace:
        '}: Connection): number { if (this.#plan.traffic.kind === "renewals") return this.#plan.waiter().timeoutMs / 2;',
    },
    {
      file: "sdk/src/connection/spare.ts",
      find: "pool.members.length === 1",
      replace: "pool.session === undefined",
    },
  ),
  outage("lapsed-session-is-connected", "`state` stays connected through a loss of quorum", "CLIENT", {
    file: "sdk/src/session/session.ts",
    find: "this.#notifyHolders(reason);\n    this.#states.suspended();",
    replace: "this.#notifyHolders(reason);",
  }),
  {
    name: "replaced-cluster-is-polled",
    wrong: "a client looks for its replaced cluster every two seconds, for as long as it runs",
    violates: ["CLIENT"],
    theme: "history",
    edits: [{ file: "sdk/src/session/session-succession.ts", find: "2 * meanMs", replace: "meanMs" }],
  },
];
