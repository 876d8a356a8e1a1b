import type { Mutation } from "./mutation.ts";

const core = "server/src/raft/core.ts";
const stateMachine = "server/src/state-machine/state-machine.ts";

/** Bugs that persist data too late or not at all. */
export const durabilityMutations: readonly Mutation[] = [
  {
    name: "append-acknowledged-before-fsync",
    wrong: "a follower acknowledges entries before they are on its disk",
    violates: ["DUR", "LC"],
    edits: [
      {
        file: core,
        find: `      case "timeoutNow":
        this.messages.push({ to, message });`,
        replace: `      case "timeoutNow":
      case "appendEntriesResult":
        this.messages.push({ to, message });`,
      },
    ],
  },
  {
    name: "term-not-durable-before-append",
    wrong: "answers to the leader of a new term leave before that term is on disk",
    violates: ["ES", "MONO", "DUR"],
    edits: [
      {
        file: core,
        find: `      case "appendEntriesResult":
      case "heartbeatResult":
      case "requestVote":`,
        replace: `      case "appendEntriesResult":
      case "heartbeatResult":
        (this.log.persisted < this.log.lastIndex ? this.afterPersist : this.messages).push({ to, message });
        return;
      case "requestVote":`,
      },
    ],
  },
  {
    name: "fsync-error-ignored",
    wrong: "a node goes on after an error of the disk when its log was written",
    violates: ["DUR", "LC", "MONO"],
    nemesis: "failing-disk,power-loss",
    theme: "everything",
    options: { faults: { diskError: 1_000 }, workloads: ["registers"] },
    edits: [
      {
        file: "server/src/node/durability/log-queue.ts",
        find: "if (error !== null) throw error;",
        replace: "",
      },
    ],
  },
  {
    name: "log-cut-before-state-durable",
    wrong: "the log is cut behind the applied index instead of the one the state on disk stands at",
    violates: ["DUR"],
    edits: [
      {
        file: "server/src/node/maintenance/maintenance.ts",
        find: "durableIndex: state.flusher.durableIndex",
        replace: "durableIndex: state.machine.appliedIndex",
      },
    ],
  },
  {
    name: "unsynced-state-taken-for-durable",
    wrong: "the log is cut behind a state that was written and not yet synced",
    violates: ["DUR"],
    // The bug shows only if the state is still being synced when the log is next truncated.
    options: { copyMs: 1_500, logEntriesKept: [5] },
    edits: [
      {
        file: "server/src/node/state/state-flusher.ts",
        find: "    return this.#durable;",
        replace: "    return this.#written;",
      },
    ],
  },
  {
    name: "applied-index-not-atomic",
    wrong: "the state on disk says that it stands one entry before where it stands",
    violates: ["HASH", "EO"],
    edits: [
      {
        file: stateMachine,
        find: "    return {\n      appliedIndex: this.#appliedIndex,\n",
        replace: "    return {\n      appliedIndex: Math.max(0, this.#appliedIndex - 1),\n",
      },
    ],
  },
  {
    name: "snapshot-without-sessions",
    wrong: "a state that is restored has forgotten its sessions, and with them what they did already",
    violates: ["EO", "HASH", "LEASE"],
    edits: [
      {
        file: stateMachine,
        find: "yield* this.#leases.restore(image.leases, meta.nextLeaseId, budget, entries);",
        replace:
          "yield* this.#leases.restore([...image.leases].map(({ session: _, ...lease }) => lease), meta.nextLeaseId, budget, entries);",
      },
      {
        file: stateMachine,
        find: "    invariant(this.hash === meta.hash,",
        replace: "    invariant(this.hash === meta.hash || this.#leases.size >= 0,",
      },
    ],
  },
  {
    name: "snapshot-without-leases",
    wrong: "a state that is restored has forgotten its leases",
    violates: ["LEASE", "HASH"],
    edits: [
      {
        file: stateMachine,
        find: "yield* this.#leases.restore(image.leases, meta.nextLeaseId, budget, entries);",
        replace:
          "yield* this.#leases.restore([...image.leases].filter((lease) => lease.session !== undefined), meta.nextLeaseId, budget, entries);",
      },
      {
        file: stateMachine,
        find: "      this.#leases.attach(key, lease);\n",
        replace: "      if (this.#leases.get(lease) !== undefined) this.#leases.attach(key, lease);\n",
      },
      {
        file: stateMachine,
        find: "    invariant(this.hash === meta.hash,",
        replace: "    invariant(this.hash === meta.hash || this.#leases.size >= 0,",
      },
    ],
  },
  {
    name: "snapshot-without-configuration",
    wrong: "a node that installs a snapshot keeps the configuration it had",
    violates: ["ES", "LC", "LIVE", "HASH"],
    nemesis: "membership,pause",
    edits: [
      {
        file: "server/src/raft/log.ts",
        find: "    this.configurations.restored(configuration);\n",
        replace: "",
      },
    ],
  },
  {
    name: "wiped-node-rejoins",
    wrong: "a node that lost its disk comes back under its old id and votes",
    violates: ["LC", "DUR", "ES", "MONO", "ID"],
    theme: "identities",
    edits: [
      {
        file: "server/src/node/members/member-list.ts",
        find: "return this.otherIncarnationOf(id, incarnation) ?? this.#peers.recordIncarnation(id, incarnation);",
        replace: "this.#peers.recordIncarnation(id, incarnation);\n    return incarnation;",
      },
      {
        file: "server/src/transport/handshake.ts",
        find: "  if (known !== undefined) {\n    return disownedRejection(",
        replace: '  if (known === "") {\n    return disownedRejection(',
      },
      {
        file: "server/src/transport/handshake.ts",
        find: 'if (evidence === "different") {',
        replace: 'if (evidence === "different" && from === 0) {',
      },
      // Also disable the second safeguard, which rejects a new data directory because it lacks the process
      // starts that peers have recorded.
      {
        file: "server/src/transport/start-lineage.ts",
        find: "if (number <= known.number) return number === known.number && nonce === known.nonce;",
        replace: "if (number <= known.number || !before.includes(known.nonce)) return true;",
      },
    ],
  },
  {
    name: "copy-of-a-directory-heeded",
    wrong: "of two processes on copies of one directory, both are heeded where one is known already",
    violates: ["ID"],
    theme: "everything",
    options: { faults: { copy: 1_000 }, workloads: ["registers"] },
    edits: [
      {
        file: "server/src/transport/start-lineage.ts",
        find: "if (number <= known.number) return number === known.number && nonce === known.nonce;",
        replace: "if (number <= known.number) return number === known.number;",
      },
    ],
  },
  {
    name: "restarted-copy-passes-for-newer",
    wrong: "a copy of a directory that was started more often than the original is taken for its next start",
    violates: ["ID"],
    theme: "everything",
    options: { faults: { copy: 1_000 }, workloads: ["registers"] },
    edits: [
      {
        file: "server/src/transport/start-lineage.ts",
        find: "return kept === undefined || kept === known.nonce;",
        replace: "return kept === undefined || kept.length > 0;",
      },
      {
        file: "server/src/node/members/decommission.ts",
        find: 'identityFile.write({ ...identity, standing: "disowned", reason });',
        replace: "identityFile.write({ ...identity });",
      },
    ],
  },
];
