import type { Mutation } from "./mutation.ts";

const leaseTimers = "server/src/node/leases/lease-timers.ts";

/** Bugs that expire leases too early or too late, around leader changes and renewals through the log. */
export const leaseMutations: readonly Mutation[] = [
  {
    name: "full-time-at-every-change",
    wrong: "every new leader gives a lease its full time again, whatever the log says that it has left",
    violates: ["LEASE"],
    edits: [
      {
        file: leaseTimers,
        find: "const timeMs = remainingMs === 0 ? ttlMs : Math.min(ttlMs, remainingMs);",
        replace: "const timeMs = Math.max(ttlMs, remainingMs);",
      },
    ],
  },
  {
    name: "checkpoints-never-proposed",
    wrong: "the log is never told what a lease has left",
    violates: ["LEASE"],
    edits: [
      {
        file: leaseTimers,
        find: "if (!this.#checkpointUnderWay) this.#collectUnrenewed(nowMs, due);",
        replace: "",
      },
    ],
  },
  {
    name: "shared-keepalive-renews-the-first",
    wrong: "a keepalive of several leases renews the first, and is answered for all",
    violates: ["LEASE"],
    theme: "leases",
    edits: [
      {
        file: leaseTimers,
        find: '      if (timer.expiry !== "none") return ttlMs;\n',
        replace: '      if (timer.expiry !== "none" || id !== ids[0]) return ttlMs;\n',
      },
    ],
  },
  {
    name: "renewal-under-way-forgotten",
    wrong: "a lease is ended while the entry that renews it is on its way",
    violates: ["LEASE"],
    theme: "leases",
    edits: [
      {
        file: leaseTimers,
        find: "if (this.#resets.has(id)) return true;",
        replace: "",
      },
    ],
  },
];
