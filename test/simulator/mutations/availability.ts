import type { Overrides } from "../run/options.ts";
import type { Edit, Mutation } from "./mutation.ts";

/** A bug that makes clients wait for longer than the promised recovery time. */
function late(name: string, wrong: string, edit: Edit, options: Overrides = { fleetSessions: 0 }): Mutation {
  return {
    name,
    wrong,
    violates: ["PROGRESS"],
    theme: "outages",
    options,
    edits: [edit],
  };
}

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
    find: "!this.watchesOwnEntry || this.awaitsLock",
    replace: "!this.watchesOwnEntry",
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
  late(
    "read-waits-for-silent-node",
    "a read without a session waits out its share of the timeout at each node",
    {
      file: "sdk/src/calls/call-attempts.ts",
      find: "if (mutation || isBypassed) return;",
      replace: "if (timeoutMs > 0) return;",
    },
    // Only with a single endpoint does a read's share of the timeout exceed the recovery time.
    {
      fleetSessions: 0,
      probePlan: {
        path: "name",
        session: false,
        followLeader: false,
        activities: ["reads"],
        lifetimeMs: 60_000,
      },
    },
  ),
];
