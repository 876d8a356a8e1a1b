import type { Entry } from "../api/messages.js";
import { ask } from "../api/request.js";

interface TxnAnswer {
  readonly succeeded?: boolean;
  readonly revision?: string;
  readonly results?: readonly { readonly get?: { readonly entry?: Entry } }[];
}

/** What came of a save: it was made, or somebody else had changed the key, and then nothing happened. */
export type Saved =
  | { readonly isSaved: true }
  /** `current` is the key as it is; undefined if it was deleted. */
  | { readonly isSaved: false; readonly current: Entry | undefined };

/**
 * Writes a value if the key is still as it was seen; `seen` undefined: if there is none. The key stays on its
 * lease.
 *
 * @param value in base64.
 */
export async function save(path: string, value: string, seen: Entry | undefined): Promise<Saved> {
  const { succeeded, results } = await ask<TxnAnswer>("KV/txn", {
    compares: [{ path, relation: "RELATION_EQUAL", modRevision: seen?.modRevision ?? "0" }],
    then: [{ put: { path, value, leaseId: seen?.leaseId ?? "0" } }],
    otherwise: [{ get: { path } }],
  });
  return succeeded === true ? { isSaved: true } : { isSaved: false, current: results?.[0]?.get?.entry };
}
