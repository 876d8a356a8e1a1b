import { bounds } from "../../bounds.ts";
import type { WatchSpec } from "../../node/watches/watch.ts";
import type { Entry, ErrorResult, Key, Range, StateMachine } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { keyRange } from "../ranges.ts";
import { readBounded } from "../reads/bounded-read.ts";

/** A page of the initial entries of a watch. */
export interface InitialPage {
  readonly entries: readonly Entry[];
  /** Where the next page begins; undefined after the last. */
  readonly next: Key | undefined;
}

/** Reads one reply's worth of a watch's initial entries at revision `at`, starting at the key `from`. */
export function initialPage(
  machine: Pick<StateMachine, "read" | "countChildren">,
  spec: WatchSpec,
  at: number,
  from: Key,
): InitialPage | ErrorResult {
  // At revision 0 the store was empty. A read cannot ask for it, since 0 means the current revision.
  if (at === 0) return { entries: [], next: undefined };
  const page = readBounded(machine, rangeOf(spec, at, from), bounds.watchReplyBytesMax);
  if (page.kind === "error") return page;
  const entries = page.entries
    .map(({ key, entry }) => (isWatched(spec, key) ? entry : undefined))
    .filter((entry) => entry !== undefined);
  const last = page.entries.at(-1);
  return { entries, next: last === undefined || !page.more ? undefined : `${last.key}\0` };
}

function rangeOf(spec: WatchSpec, at: number, from: Key): Range {
  return { ...keyRange(from, at), end: endOf(spec), limit: operationBounds.watchInitialPageEntriesMax };
}

/** The end of the watched range, encoded as in `Range.end`: "" means unbounded. */
function endOf(spec: WatchSpec): Key | undefined {
  if (spec.kind === "range") return spec.end ?? "";
  return spec.recursive ? `${spec.key}0` : undefined;
}

/** Whether a key of the range is watched. Other keys may sort between a key and its subtree, such as "/a-b" between "/a" and "/a/b". */
function isWatched(spec: WatchSpec, key: Key): boolean {
  return spec.kind === "range" || key.length === spec.key.length || key[spec.key.length] === "/";
}
