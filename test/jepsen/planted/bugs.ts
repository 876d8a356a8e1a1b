import type { Edit, Patch } from "../../simulator/mutations/mutation.ts";
import { mutations } from "../../simulator/mutations/registry.ts";

/** A bug in a real server, which each of these workloads must find. */
export interface PlantedBug extends Patch {
  readonly workloads: readonly string[];
  /** The fault that the bug needs to have an effect; default none. */
  readonly nemesis?: string;
  /** Further options of `quorate-jepsen run`. */
  readonly options?: readonly string[];
  /** Matches the reason for the verdict, if the bug does not make the history illegal. */
  readonly doubt?: RegExp;
}

function editsOf(name: string): readonly Edit[] {
  const mutation = mutations.find((each) => each.name === name);
  if (mutation === undefined) throw new Error(`there is no mutation ${name}`);
  return mutation.edits;
}

function edit(file: string, find: string, replace: string): Edit {
  return { file: `server/src/${file}`, find, replace };
}

const OPERATIONS = "api/native/operation-call.ts";
const OFFER = "this.#live.offer(change, this.#touched);";
const offering = (replace: string): Edit[] => [edit("node/watches/watch-hub.ts", OFFER, replace)];
/** Drops a fifth of the matching operations `each` from transactions. */
const droppingFromTxn = (test: string): Edit[] => [
  edit(
    OPERATIONS,
    "toTxn(value)",
    `toTxn({ ...value, then: value.then.filter(({ operation: each }) => !(${test} && Math.random() < 0.2)) })`,
  ),
];

export const plantedBugs: readonly PlantedBug[] = [
  {
    name: "stale-follower-reads",
    workloads: ["register"],
    nemesis: "partition",
    edits: [edit("node/requests/requests.ts", "else if (unsafeSkipReadIndex)", "else if (true)")],
  },
  {
    name: "compare-ignored",
    workloads: ["register", "append", "list-append", "bank"],
    edits: [edit("state-machine/txn/compare.ts", "return difference === 0;", "return true;")],
  },
  {
    name: "put-lost",
    workloads: ["set"],
    edits: [
      edit(OPERATIONS, "toPut(value)", 'toPut(Math.random() < 0.02 ? { ...value, path: "/lost" } : value)'),
    ],
  },
  { name: "write-applied-twice", workloads: ["counter"], edits: editsOf("retried-mutation-applied-twice") },
  {
    name: "wrong-outcome",
    workloads: ["counter"],
    edits: [edit("api/native/outcome-call.ts", "Verdict.APPLIED", "Verdict.NOT_APPLIED")],
  },
  {
    name: "writes-reordered",
    workloads: ["order"],
    edits: [
      ...editsOf("write-order-unchecked"),
      edit("api/native/session-service.ts", "of request.operations)", "of request.operations.reverse())"),
    ],
  },
  {
    name: "unchecked-fence",
    workloads: ["lock", "semaphore"],
    edits: [edit("state-machine/fence.ts", "ownerOf(mvcc, lock)?.createRevision !== lock.token", "false")],
  },
  {
    name: "older-token-accepted",
    workloads: ["election", "partition"],
    edits: editsOf("stale-token-accepted"),
  },
  { name: "granted-while-held", workloads: ["lock", "election"], edits: editsOf("every-contender-notified") },
  {
    name: "tokens-shrink",
    workloads: ["election"],
    options: ["--api", "etcd"],
    edits: [
      edit("api/etcd/concurrency/election-methods.ts", "const rev = entry.", "const rev = 1e9 - entry."),
    ],
  },
  {
    name: "holders-not-counted",
    workloads: ["semaphore"],
    edits: [edit("state-machine/lock-standing.ts", "return holders + ", "return 0 * holders + ")],
  },
  {
    name: "queue-out-of-order",
    workloads: ["queue"],
    edits: [edit("state-machine/keys/key.ts", "String(revision)", "String(revision ^ 7)")],
  },
  { name: "delete-skipped", workloads: ["queue"], edits: droppingFromTxn('each.case === "delete"') },
  {
    name: "early-expiry",
    workloads: ["lease"],
    edits: [
      edit("node/leases/lease-timers.ts", "deadlineMs = nowMs + ttlMs;", "deadlineMs = nowMs + 0.7 * ttlMs;"),
      edit("node/leases/lease-timers.ts", "nowMs, lease.ttlMs,", "nowMs, 0.7 * lease.ttlMs,"),
    ],
  },
  {
    name: "transaction-torn",
    workloads: ["config"],
    edits: droppingFromTxn('each.case === "put" && each.value.path.endsWith("/right")'),
  },
  { name: "event-dropped", workloads: ["watch"], edits: offering(`if (Math.random() < 0.9) ${OFFER}`) },
  {
    name: "event-repeated",
    workloads: ["watch"],
    edits: offering(OFFER + OFFER),
    options: ["--api", "etcd"],
  },
  {
    name: "node-without-events",
    workloads: ["watch"],
    edits: offering(`if (!process.argv.includes("n3")) ${OFFER}`),
    doubt: /live events timed out/,
  },
  {
    name: "partial-delete-visible",
    workloads: ["subtree"],
    // Each of these three guards hides a partly applied entry from linearizable reads.
    edits: [
      edit("state-machine/state-machine.ts", "    this.#underWay?.finish();\n", ""),
      ...editsOf("reads-do-not-wait-for-the-end"),
      ...editsOf("read-index-answered-between-steps"),
    ],
  },
  {
    name: "get-without-permission",
    workloads: ["rights"],
    edits: editsOf("get-needs-no-right"),
    options: ["--secure"],
  },
  {
    name: "revocation-ignored",
    workloads: ["guests"],
    edits: editsOf("right-outlives-its-end"),
    options: ["--secure"],
  },
];
