import { type Key, subtreeEnd, subtreeStart, type Txn } from "../../state-machine/index.js";

/** The keys from `from` up to `end`, which is "" for no bound. */
export interface KeySpan {
  readonly from: Key;
  readonly end: Key;
}

/**
 * Returns a span with all keys that a transaction may change, but that a list of its operations' keys does not
 * show: the deleted ranges and subtrees and, if that list `isCut`, every key. Undefined if there are none.
 */
export function unlistedSpan({ then, otherwise }: Txn, isCut: boolean): KeySpan | undefined {
  let span: KeySpan | undefined;
  for (const operation of [...then, ...otherwise]) {
    if (operation.kind === "range") continue;
    if (operation.kind === "txn") {
      span = joined(span, unlistedSpan(operation, isCut));
      continue;
    }
    const { key } = operation;
    if (isCut) span = joined(span, { from: key, end: `${key}\0` });
    if (operation.kind === "put") continue;
    if (operation.end !== undefined) span = joined(span, { from: key, end: operation.end });
    if (operation.subtree) span = joined(span, { from: subtreeStart(key), end: subtreeEnd(key) });
  }
  return span;
}

function joined(a: KeySpan | undefined, b: KeySpan | undefined): KeySpan | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const first = a.from < b.from ? a : b;
  const last = a.end === "" || (b.end !== "" && a.end > b.end) ? a : b;
  return { from: first.from, end: last.end };
}
