import type { Entry } from "../../kv/entry.ts";
import type { TxnOutcome } from "../../kv/outcome.ts";
import type { TxnSpec } from "../../kv/txn.ts";

/** The entries that have been read at one revision. */
export interface Snapshot {
  readonly revision: number;
  readonly entries: ReadonlyMap<string, Entry | undefined>;
}

/**
 * The snapshot that a transaction's `otherwise` branch read, without entries whose values were omitted from
 * the response.
 */
export function snapshotOf({ revision, results }: TxnOutcome, { otherwise = [] }: TxnSpec): Snapshot {
  const entries = new Map<string, Entry | undefined>();
  for (const [index, result] of results.entries()) {
    const request = otherwise[index];
    if (request?.kind !== "get" || result.kind !== "get" || result.entry?.valueOmitted === true) continue;
    entries.set(request.path, result.entry);
  }
  return { revision, entries };
}

/**
 * The snapshot of `path` that a transaction read after its writes, without the entry if its value was
 * omitted.
 */
export function lastRead({ revision, results }: TxnOutcome, path: string): Snapshot {
  const last = results.at(-1);
  const isKnown = last?.kind === "get" && last.entry?.valueOmitted !== true;
  return { revision, entries: isKnown ? new Map([[path, last.entry]]) : new Map() };
}
