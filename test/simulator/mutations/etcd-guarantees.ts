import type { WorkloadKind } from "../run/options.ts";
import type { Edit, Mutation, Promised } from "./mutation.ts";

/** Defines a bug that simulated etcd clients detect, with the workloads that expose it fastest. */
function bug(
  name: string,
  wrong: string,
  violates: readonly Promised[],
  workloads: readonly WorkloadKind[],
  ...edits: readonly Edit[]
): Mutation {
  return { name, wrong, violates, theme: "etcd", options: { workloads }, edits };
}

const acquisition = "server/src/api/etcd/concurrency/acquisition.ts";
const ownerQueue = "server/src/api/etcd/concurrency/owner-queue.ts";
const kvMethods = "server/src/api/etcd/kv/kv-methods.ts";
const watchStream = "server/src/api/etcd/watch/watch-stream.ts";

/**
 * Bugs in the etcd adapter that violate an invariant. The mutations in `etcd.ts` only make its behaviour
 * differ from etcd's.
 */
export const etcdGuaranteeMutations: readonly Mutation[] = [
  bug(
    "etcd-entries-not-in-queue",
    "grants and fences ignore the entries of etcd clients, so each API has a holder of its own",
    ["MUTEX", "FENCE"],
    ["etcdLocks", "locks"],
    {
      file: "server/src/state-machine/keys/etcd-contenders.ts",
      find: "if (entered !== undefined) this.#positions.add(entered);",
      replace: "",
    },
  ),
  bug(
    "cancelled-lock-removes-retry",
    "a cancelled Lock or Campaign deletes the entry that its retry has taken over",
    ["MUTEX"],
    ["etcdLocks", "etcdElections"],
    {
      file: acquisition,
      find: "[writtenAt(this.#key, this.#lastWriteRevision)], [deleteOf(this.#key)]",
      replace: "[], [deleteOf(this.#key)]",
    },
  ),
  bug("etcd-lock-without-waiting", "Lock is granted while an older entry exists", ["MUTEX"], ["etcdLocks"], {
    file: acquisition,
    find: "if (predecessor !== undefined) {",
    replace: "if (false) {",
  }),
  bug(
    "etcd-lock-granted-locally",
    "Lock and Campaign read the queue from the node's own state, and grant a lock that has passed on",
    ["MUTEX"],
    ["etcdLocks", "etcdElections"],
    {
      file: acquisition,
      find: "this.#request.name, client, true)",
      replace: "this.#request.name, client, true, this.#lastWriteRevision)",
    },
    {
      file: ownerQueue,
      find: "keysOnly = false,",
      replace: 'keysOnly = false, freshness: number | "linearizable" = "linearizable",',
    },
    { file: ownerQueue, find: "range, done)", replace: "range, done, freshness)" },
  ),
  bug("etcd-former-leader-proclaims", "Proclaim succeeds after Resign", ["MUTEX"], ["etcdElections"], {
    file: "server/src/api/etcd/concurrency/election-methods.ts",
    find: 'if (!succeeded) throw new EtcdError(UNKNOWN, "election: not leader");',
    replace: "",
  }),
  bug("etcd-range-served-locally", "a linearizable Range is served locally", ["LIN"], ["etcdRegisters"], {
    file: kvMethods,
    find: 'request.serializable ? 0 : "linearizable"',
    replace: "0",
  }),
  bug(
    "etcd-put-with-latest-revision",
    "the header of a put has the node's latest revision, not that of the put",
    ["LIN", "DUR"],
    ["etcdRegisters", "registers"],
    {
      file: kvMethods,
      find: "toPutResponse(result, headers.at(result.revision))",
      replace: "toPutResponse(result, headers.now())",
    },
  ),
  bug("etcd-less-is-not-equal", "a compare with LESS also holds for greater", ["LIN"], ["etcdRegisters"], {
    file: "server/src/api/etcd/kv/compares.ts",
    find: '[CompareResult.LESS]: "less",',
    replace: '[CompareResult.LESS]: "notEqual",',
  }),
  bug(
    "etcd-watch-starts-late",
    "a watch skips the events of its start revision",
    ["WATCH"],
    ["etcdWatches", "etcdRegisters"],
    { file: watchStream, find: "startRevision: start,", replace: "startRevision: start && start + 1," },
  ),
  bug(
    "etcd-watch-repeats-revision",
    "a watch that is resumed repeats the revision before its start",
    ["WATCH"],
    ["etcdWatches", "etcdRegisters"],
    {
      file: watchStream,
      find: "startRevision: start,",
      replace: "startRevision: start > 1 ? start - 1 : start,",
    },
  ),
  bug(
    "etcd-watch-marked-before-start",
    "a progress mark moves a watch from a future revision back to the present",
    ["WATCH"],
    ["etcdWatches", "etcdRegisters"],
    { file: "server/src/node/watches/watch.ts", find: " && revision >= this.#next - 1;", replace: ";" },
  ),
  bug(
    "etcd-keepalive-without-renewal",
    "a keepalive succeeds without renewing the lease",
    ["LEASE"],
    ["etcdLeases"],
    {
      file: "server/src/api/etcd/lease/lease-methods.ts",
      find: "    this.#isRenewing = true;\n",
      replace: "    this.#respond(ids, { ttlsMs: ids.map(() => 1_000) });\n    return;\n",
    },
  ),
  bug(
    "etcd-timeout-as-no-leader",
    "a write whose outcome is unknown is reported as rejected",
    ["LIN"],
    ["etcdRegisters"],
    {
      file: "server/src/api/etcd/errors.ts",
      find: 'OUTCOME_UNKNOWN: "timeout",',
      replace: 'OUTCOME_UNKNOWN: "noLeader",',
    },
  ),
];
