import { reword } from "../errors/callers.js";
import { UNREACHABLE_REVISION } from "../errors/joint-fence-lost.js";
import { Fenced, TooLarge } from "../errors/quorate-error.js";
import { processWide } from "../process/process-wide.js";
import type { JointOwnership, Ownership } from "./options.js";
import type { TxnOutcome } from "./outcome.js";
import { sequentialPath } from "./sequential-path.js";
import type { RecipeTxn, TxnCompare, TxnOp } from "./txn.js";

// A request has one fence. The other locks of a joint ownership are checked by a guard: a nested transaction
// that compares their queue entries. An owner keeps its lock for as long as its entry exists.
//
// Invariant: if one of the entries is gone, the cluster rejects the whole request, because the guard then
// reads at a revision that does not exist. A failed compare alone would count as applied, also for `outcome`.

/** The ownerships whose locks were acquired. A guard could not tell a waiter's entry from an owner's. */
const acquired = processWide("joint-ownerships", new WeakSet<object>());

/** Notes that each lock of `ownership` was acquired, which makes it a valid fence. */
export function recordJoint(ownership: JointOwnership): JointOwnership {
  acquired.add(ownership);
  return ownership;
}

/** Whether a value was passed to {@link recordJoint}. */
export function isRecordedJoint(value: unknown): boolean {
  return typeof value === "object" && value !== null && acquired.has(value);
}

/** Whether a fence consists of several locks. */
export function isJoint(fence: Ownership | JointOwnership | null | undefined): fence is JointOwnership {
  return fence !== undefined && fence !== null && "locks" in fence;
}

/** The locks of a fence. */
export function locksOf(fence: Ownership | JointOwnership): readonly Ownership[] {
  return isJoint(fence) ? fence.locks : [fence];
}

/** The keys of a fence, for a message. */
export function keysOf(fence: Ownership | JointOwnership): string {
  return locksOf(fence)
    .map(({ key }) => key)
    .join(", ");
}

/** Runs a transaction with `send`, so that it writes only while all of the locks are held. */
export async function underAll(
  { locks: [first, ...others] }: JointOwnership,
  spec: RecipeTxn,
  send: (spec: RecipeTxn, fence: Ownership | undefined) => Promise<TxnOutcome>,
): Promise<TxnOutcome> {
  if (first === undefined || others.length === 0) return send(spec, first);
  const { then = [], otherwise = [] } = spec;
  const guard = guardOf(first.key, others);
  // Each guard counts against the limit on operations, so a second branch that only reads is checked
  // by a request of its own.
  const isReadOnly = otherwise.every(({ kind }) => kind === "get" || kind === "list");
  const guarded = {
    ...spec,
    then: [...then, guard],
    otherwise: isReadOnly ? otherwise : [...otherwise, guard],
  };
  const outcome = await send(guarded, first).catch((error: unknown) => {
    if (error instanceof TooLarge && error.message.includes("operations")) {
      const share = `each of the ${others.length + 1} locks of its fence counts as ${isReadOnly ? "one" : "two"}`;
      reword(error, `txn: ${error.message}, and ${share}; use fewer operations or locks`);
    }
    throw error;
  });
  if (!outcome.succeeded && isReadOnly) {
    // A lost lock takes precedence over a failed compare. After any other error, the outcome is still true.
    await send({ then: [guard] }, first).catch((error: unknown) => {
      if (error instanceof Fenced) throw error;
    });
  }
  const branch = outcome.succeeded ? then : otherwise;
  return { ...outcome, results: outcome.results.slice(0, branch.length) };
}

/** `listable` is a key that the caller may list, as it may that of its fence. */
function guardOf(listable: string, locks: readonly Ownership[]): TxnOp {
  const compares = locks.map(({ key, token }): TxnCompare => {
    const target = { attribute: "createRevision", number: token } as const;
    return { path: sequentialPath(key, token), recursive: false, relation: "equal", target };
  });
  const options = { revision: UNREACHABLE_REVISION, recursive: true, keysOnly: true, limit: 1 };
  return { kind: "txn", spec: { compares, otherwise: [{ kind: "list", path: listable, options }] } };
}
