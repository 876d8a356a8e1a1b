import type { Overrides } from "../run/options.ts";
import type { Mutation } from "./mutation.ts";

const applier = "server/src/state-machine/applier.ts";
const leaseClock = "server/src/node/leases/lease-timers.ts";
const leaseKeeper = "server/src/node/leases/lessor.ts";

/** Paused clients send their keepalives just after the TTL, while a stalled disk delays the expiry's commit. */
const lateKeepalives: Overrides = {
  nodes: 3,
  electionTimeoutMs: 1_000,
  sessionTtlMs: 1_000,
  thinkMs: 50,
  tempo: 1,
  leadershipMs: 0,
  faults: { clientPause: 300, diskStall: 700 },
  workloads: ["leases"],
  calms: [],
};

/** Bugs in sessions, leases and locks. */
export const stateMutations: readonly Mutation[] = [
  {
    name: "retried-mutation-applied-twice",
    wrong: "a mutation that was applied is applied again when it is retried",
    violates: ["EO"],
    edits: [{ file: applier, find: "    if (kept !== undefined) return kept.result;\n", replace: "" }],
  },
  {
    name: "definite-failure-of-pending-entry",
    wrong: "a client is told that an entry was not committed when nobody knows",
    violates: ["LIN", "EO"],
    edits: [
      {
        file: "server/src/node/failure.ts",
        find: `  code: "OUTCOME_UNKNOWN",
  message: "the leader changed`,
        replace: `  code: "NO_QUORUM",
  message: "the leader changed`,
      },
    ],
  },
  {
    name: "clock-in-apply",
    wrong: "what an entry does depends on the clock of the node that applies it",
    violates: ["HASH"],
    edits: [
      {
        file: "server/src/state-machine/leases/lease.ts",
        find: "const granted = { id, ttlMs, grantedIndex",
        replace: "const granted = { id, ttlMs: ttlMs + (Math.floor(performance.now()) % 3), grantedIndex",
      },
    ],
  },
  {
    name: "chance-in-apply",
    wrong: "what an entry does depends on chance",
    violates: ["HASH"],
    edits: [
      {
        file: "server/src/state-machine/leases/lease.ts",
        find: "const granted = { id, ttlMs, grantedIndex",
        replace: "const granted = { id, ttlMs: ttlMs + Math.floor(Math.random() * 3), grantedIndex",
      },
    ],
  },
  {
    name: "map-order-in-apply",
    wrong: "the keys of a lease end in the order in which a node happens to hold them",
    violates: ["HASH", "SMS"],
    edits: [
      {
        file: "server/src/state-machine/leases/lease-end.ts",
        find: "lease.keys()",
        replace: "[...lease.keys()].sort(() => Math.random() - 0.5)",
      },
    ],
  },
  {
    name: "read-before-apply",
    wrong: "a read is served as soon as its index is confirmed, before it is applied",
    violates: ["READ", "LIN"],
    edits: [
      {
        file: "server/src/node/requests/reads.ts",
        find: "else if (index <= appliedIndex) this.#finish(batch.callers);",
        replace: "else if (index <= appliedIndex || appliedIndex >= 0) this.#finish(batch.callers);",
      },
    ],
  },
  {
    name: "expiry-of-older-term-applied",
    wrong: "what a leader saw run out still counts after it was replaced",
    violates: ["LEASE"],
    edits: [
      { file: applier, find: "    if (expire.term !== this.#term) return this.#done();\n", replace: "" },
      {
        file: leaseKeeper,
        find: "    if (raft.leader !== self || raft.term !== term) return;\n",
        replace: "",
      },
      {
        file: leaseKeeper,
        find: "  leaderChanged(): void {\n    this.#clock.stop();\n",
        replace: "  leaderChanged(): void {\n",
      },
    ],
  },
  {
    name: "expiry-by-wall-clock",
    wrong: "leases run out by the wall clock, which can be set",
    violates: ["LEASE"],
    edits: [
      {
        file: leaseClock,
        find: "  tick(tickMs: number, heldMsMax: number): DueLeases {\n    if (!this.#running) return NOTHING_DUE;",
        replace:
          "  tick(givenMs: number, heldMsMax: number): DueLeases {\n    if (!this.#running) return NOTHING_DUE;\n    this.wallOffsetMs ??= Date.now() - givenMs;\n    const tickMs = Date.now() - this.wallOffsetMs;",
      },
    ],
  },
  {
    name: "expiry-decided-locally",
    wrong: "an entry that ends a lease does so only on nodes whose own clocks agree",
    violates: ["HASH", "LEASE"],
    edits: [
      {
        file: "server/src/state-machine/leases/lease.ts",
        find: "    this.grantedIndex = grantedIndex;\n",
        replace: "    this.grantedIndex = grantedIndex;\n    this.seenMs = performance.now();\n",
      },
      {
        file: applier,
        find: "if (lease === undefined || lease.grantedIndex > expire.asOfIndex) continue;",
        replace:
          "if (lease === undefined || lease.grantedIndex > expire.asOfIndex) continue;\n      if (performance.now() - lease.seenMs < lease.ttlMs) continue;",
      },
    ],
  },
  {
    name: "ttl-not-extended-at-failover",
    wrong: "a new leader takes the time of leases to have run since they were granted",
    violates: ["LEASE"],
    edits: [
      {
        file: leaseClock,
        find: "if (this.#timers.get(value.id) === undefined) this.#takeOver(value, sinceMs);",
        replace: "this.#takeOver(value, sinceMs - value.ttlMs);",
      },
    ],
  },
  {
    name: "keepalive-of-ended-lease",
    wrong: "a keepalive of a lease that was revoked or has run out is answered well",
    violates: ["LEASE"],
    edits: [
      {
        file: leaseClock,
        find: "return this.#keys.ttlMs(id) ?? 0;",
        replace: "return this.#keys.ttlMs(id) ?? 1_000;",
      },
    ],
  },
  {
    name: "undecided-expiry-renewed",
    wrong: "a keepalive of a lease whose end may be in the log is answered well",
    violates: ["LEASE"],
    theme: "leases",
    options: lateKeepalives,
    edits: [
      {
        file: leaseClock,
        find: 'return ids.some((id) => (this.#timers.get(id)?.expiry ?? "none") !== "none");',
        replace: "return ids.length < 0;",
      },
    ],
  },
  {
    name: "undecided-expiry-told-as-gone",
    wrong: "a keepalive of a lease whose end may be in the log is answered as if it were gone",
    violates: ["LEASE"],
    theme: "leases",
    options: lateKeepalives,
    edits: [
      {
        file: leaseKeeper,
        find: "else done(this.#clock.renew(ids, performance.now()) ?? expiryUndecided);",
        replace: "else done(this.#clock.renew(ids, performance.now()) ?? ids.map(() => 0));",
      },
    ],
  },
  {
    name: "lease-keys-outlive-it",
    wrong: "the keys of a lease that runs out stay",
    violates: ["LEASE"],
    edits: [
      {
        file: "server/src/state-machine/leases/lease-end.ts",
        find: "writer.deleteKey(key);",
        replace: "",
      },
    ],
  },
  {
    name: "lock-granted-without-looking-again",
    wrong: "the first waiter at a node is notified after any delete below the lock",
    violates: ["MUTEX"],
    edits: [
      {
        file: "server/src/operations/watches/lock-waiters.ts",
        find: "events: () => this.#check(group),",
        replace:
          'events: () => { for (const waiter of this.#take(group, group.entries.ceiling("") ?? "")) waiter.acquired(machine.revision); },',
      },
    ],
  },
  {
    name: "lost-lock-not-told",
    wrong: "the owner of a lock whose entry was deleted is not told",
    violates: ["MUTEX"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/contender.ts",
        find: "    own.onGone((reason) => this.#end(reason));\n",
        replace: "",
      },
    ],
  },
  {
    name: "token-from-a-counter",
    wrong: "the fencing token is counted by the client instead of taken from the log",
    violates: ["FENCE", "MUTEX"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/contender.ts",
        find: "    this.token = token;\n",
        replace: "    tokens += 1;\n    this.token = tokens;\n",
      },
      {
        file: "sdk/src/recipes/ownership/contender.ts",
        find: "export class Contender",
        replace: "let tokens = 0;\n\nexport class Contender",
      },
    ],
  },
  {
    name: "stale-token-accepted",
    wrong: "a fence accepts the token of an owner that is not the owner any more",
    violates: ["FENCE"],
    edits: [
      {
        file: "server/src/state-machine/fence.ts",
        find: "?.createRevision !== lock.token",
        replace: "?.createRevision < lock.token || ownerOf(mvcc, lock) === undefined",
      },
    ],
  },
  {
    name: "read-of-the-past-too-new",
    wrong: "a read as of a revision finds the change of the next one when it is the key's last",
    violates: ["LIN", "WATCH"],
    edits: [
      {
        file: "server/src/state-machine/keys/mvcc.ts",
        find: "if (record.revision <= revision) return record.current(",
        replace: "if (record.revision <= revision + 1) return record.current(",
      },
    ],
  },
];
