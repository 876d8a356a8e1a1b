import type { Mutation } from "./mutation.ts";

const hearing = "server/src/raft/leader-contact.ts";
const leaseTimers = "server/src/node/leases/lease-timers.ts";

/** Bugs in detecting whether a node's messages reach its leader. */
export const hearingMutations: readonly Mutation[] = [
  {
    name: "unheard-follower-believes-itself-led",
    wrong: "a follower goes by the leader that it hears, whether or not that leader hears it",
    violates: ["WATCH"],
    theme: "connections",
    options: { workloads: ["watches", "registers"] },
    edits: [
      {
        file: hearing,
        find: "    return this.#echoes && nowTick - this.#echoedTick > this.#timeoutTicks;\n",
        replace: "    return this.#echoes && nowTick - this.#echoedTick > this.#timeoutTicks * 1_000_000;\n",
      },
      { file: hearing, find: "    return this.#confirmed && ", replace: "    return " },
    ],
  },
  {
    name: "watches-of-unheard-node-stay",
    wrong: "a node that its leader does not hear refuses what it is asked, and keeps the watches that it has",
    violates: ["WATCH"],
    theme: "connections",
    options: { workloads: ["watches", "registers"] },
    edits: [
      {
        file: "server/src/node/members/leadership/leader-tracker.ts",
        find: "    if (this.#parts.raft.hasLeaderContact) this.#ledAtMs",
        replace: "    if (this.#parts.raft.leader !== 0) this.#ledAtMs",
      },
    ],
  },
  {
    name: "renewal-under-way-not-awaited",
    wrong: "a leader ends a lease whose keepalive it has read and not confirmed yet",
    violates: ["LEASE"],
    theme: "connections",
    edits: [
      {
        file: leaseTimers,
        find: "return sinceMs !== undefined && nowMs <",
        replace: "return sinceMs !== undefined && nowMs > 2 *",
      },
    ],
  },
  {
    name: "renewal-under-way-holds-for-ever",
    wrong: "a lease never ends that somebody once tried to renew",
    violates: ["LEASE", "LIVE"],
    theme: "connections",
    edits: [
      {
        file: leaseTimers,
        find: "return sinceMs !== undefined && nowMs <",
        replace: "return sinceMs !== undefined && nowMs < 1_000 *",
      },
      {
        file: "server/src/node/leases/pending-renewals.ts",
        find: "if (known.count === 0) this.#leases.delete(id);",
        replace: "",
      },
    ],
  },
];
