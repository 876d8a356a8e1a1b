import type { Mutation } from "./mutation.js";

const leaseTimers = "server/src/node/leases/lease-timers.ts";

/** Bugs that expire leases too early or too late, around leader changes and renewals through the log. */
export const leaseMutations: readonly Mutation[] = [
  {
    name: "full-time-at-every-change",
    wrong: "every new leader gives a lease its full time again, whatever the log says that it has left",
    violates: ["LEASE"],
    caughtBy: "simulator",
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
    caughtBy: "simulator",
    edits: [
      {
        file: leaseTimers,
        find: "if (checkpoints && !this.#checkpointUnderWay) this.#collectUnrenewed(nowMs, due);",
        replace: "",
      },
    ],
  },
  {
    name: "shared-keepalive-renews-the-first",
    wrong: "a keepalive of several leases renews the first, and is answered for all",
    violates: ["LEASE"],
    caughtBy: "simulator",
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
    caughtBy: "simulator",
    theme: "leases",
    edits: [
      {
        file: leaseTimers,
        find: " || timer.resets > 0) {",
        replace: ") {",
      },
    ],
  },
  {
    name: "renewal-before-the-clock-forgotten",
    wrong:
      "a new leader ends a lease whose keepalive it read before it had applied its predecessors' entries",
    violates: ["LEASE"],
    // Visible only if the lease's checkpointed TTL runs out while the leader confirms a renewal, which
    // happens in one run in hundreds.
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lease-timers.test.ts"],
    edits: [
      {
        file: leaseTimers,
        find: "    this.#renewals.begin(ids, term, nowMs);\n",
        replace: "    if (this.#running) this.#renewals.begin(ids, term, nowMs);\n",
      },
    ],
  },
  {
    name: "checkpoint-behind-renewal",
    wrong: "the log is told what a lease has left behind the entry that renews it, which is then answered",
    violates: ["LEASE"],
    // Visible only if a new leader takes over immediately and the next keepalive never arrives.
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lease-timers.test.ts"],
    edits: [
      {
        file: leaseTimers,
        find: 'if (timer.resets === 0 && timer.expiry === "none" && remainingMs > 0) {',
        replace: 'if (timer.expiry === "none" && remainingMs > 0) {',
      },
    ],
  },
  {
    name: "shared-renewal-in-log-of-the-first",
    wrong: "the entry that renews several leases takes back the checkpoint of the first alone",
    violates: ["LEASE"],
    // Visible only if a new leader takes over immediately and the next keepalive never arrives.
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lessor.test.ts"],
    edits: [
      {
        file: "server/src/node/leases/lessor.ts",
        find: "const leases = alive.map((id) => ({ id, remainingMs: 0 }));",
        replace: "const leases = alive.slice(0, 1).map((id) => ({ id, remainingMs: 0 }));",
      },
    ],
  },
  {
    name: "session-expires-while-gathered",
    wrong: "a keepalive that waits for others does not keep its session from expiring",
    violates: ["LEASE"],
    // The client already considers the session expired by its own clock, so only a late keepalive is lost.
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lessor.test.ts"],
    edits: [
      {
        file: "server/src/node/leases/lessor.ts",
        find: "    this.#clock.renewalBegins(ids, term, performance.now());\n    this.#gathered",
        replace: "    this.#gathered",
      },
    ],
  },
  {
    name: "lease-without-timer-is-gone",
    wrong: "a new leader says that a lease is gone as long as it has not started its timer",
    violates: ["LEASE"],
    // The simulator has so few leases that a new leader starts all their timers in one event-loop iteration.
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lease-timers.test.ts"],
    edits: [
      {
        file: leaseTimers,
        find: "if (lease !== undefined) this.#takeOver(lease, this.#inherited.sinceMs);",
        replace: "",
      },
    ],
  },
  {
    name: "inherited-lease-restarts-new-one",
    wrong: "a new leader gives a lease that was granted anew the time of the one that had its id before",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lease-timers.test.ts"],
    edits: [
      {
        file: leaseTimers,
        find: "if (this.#timers.get(value.id) === undefined) this.#takeOver(value, sinceMs);",
        replace: "this.#takeOver(value, sinceMs);",
      },
    ],
  },
  {
    name: "no-expiry-on-a-slow-disk",
    wrong: "a leader that stalls before every tick never expires a lease",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lease-timers.test.ts"],
    edits: [{ file: leaseTimers, find: "    this.#stalledTicksMs.push(tickMs);\n", replace: "" }],
  },
  {
    name: "repeated-stalls-expire-live-leases",
    wrong: "after several stalls in a row, a leader expires leases whose keepalives it has not read yet",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lease-timers.test.ts"],
    edits: [{ file: leaseTimers, find: "this.#stalledTicksMs.shift()", replace: "tickMs" }],
  },
];
