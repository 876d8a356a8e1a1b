import { type Key, subtreeEnd, subtreeStart } from "../keys/key.ts";
import { cursorAt } from "../keys/key-cursor.ts";
import type { Mvcc } from "../keys/mvcc.ts";
import { valueLength } from "../keys/stored-entry.ts";
import type { Usage } from "../space/quota.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";

/** The size of a part of a subtree. */
export interface Measured {
  readonly keys: number;
  /** Bytes of keys and values. */
  readonly bytes: number;
  /** Where the next part begins; undefined at the end of the subtree. */
  readonly next: Key | undefined;
}

/** The number of keys counted per batch, which takes a fraction of a millisecond. */
const MEASURED_KEYS = 256;

/** Incrementally measures the current subtree of `root`, including `root` itself. */
export function* measureSubtreeInSteps(mvcc: Mvcc, root: Key, budget: StepBudget): Steps<Usage> {
  let keys = 0;
  let bytes = 0;
  let from: Key | undefined;
  do {
    if (budget.yieldsBefore(MEASURED_KEYS)) yield;
    const part = measureSubtree(mvcc, root, mvcc.revision, from, MEASURED_KEYS);
    keys += part.keys;
    bytes += part.bytes;
    from = part.next;
  } while (from !== undefined);
  return { keys, bytes };
}

/**
 * Measures up to `keysMax` keys of the subtree of `root`, including `root` itself, at a readable revision.
 * Can resume where a previous call stopped.
 */
export function measureSubtree(
  mvcc: Mvcc,
  root: Key,
  revision: number,
  from?: Key,
  keysMax = Number.POSITIVE_INFINITY,
): Measured {
  const end = subtreeEnd(root);
  const cursor = cursorAt(mvcc, revision);
  const own = from === undefined ? cursor.entry(root) : undefined;
  let keys = own === undefined ? 0 : 1;
  let bytes = own === undefined ? 0 : root.length + valueLength(own);
  cursor.seek(from ?? subtreeStart(root));
  for (let key = cursor.key; key !== undefined && key < end; key = cursor.key) {
    if (keys >= keysMax) return { keys, bytes, next: key };
    keys += 1;
    bytes += key.length + valueLength(cursor.entry(key));
    cursor.next();
  }
  return { keys, bytes, next: undefined };
}
