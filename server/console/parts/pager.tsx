import { useState } from "preact/hooks";

/** A position in a list that is paged from the newest revision to the oldest. */
export interface Pages {
  /** The newest revision of the current page; 0 for the present. */
  readonly to: number;
  /** Goes to the page that ends at this revision. */
  readonly older: (to: number) => void;
  /** Returns to the previous page; undefined on the first. */
  readonly newer: (() => void) | undefined;
  readonly reset: () => void;
}

/** Keeps the pages that the user has gone through. The first ends at the revision `newest`. */
export function usePages(newest: number): Pages {
  const [ends, setEnds] = useState<readonly number[]>([]);
  return {
    to: ends.at(-1) ?? newest,
    older: (to) => setEnds([...ends, to]),
    newer: ends.length === 0 ? undefined : () => setEnds(ends.slice(0, -1)),
    reset: () => setEnds([]),
  };
}

interface PagerProps {
  /** What the list holds, in the plural. */
  readonly of: string;
  readonly pages: Pages;
  /** The newest revision of the next page, if there is one. */
  readonly older: number | undefined;
  /** Whether compaction has removed what came before the last page. */
  readonly isCompacted: boolean;
}

/** The buttons for newer and older pages. */
export function Pager({ of, pages, older, isCompacted }: PagerProps) {
  return (
    <p class="actions">
      {pages.newer !== undefined && (
        <button type="button" onClick={pages.newer}>
          Newer {of}
        </button>
      )}
      {older !== undefined && (
        <button type="button" onClick={() => pages.older(older)}>
          Older {of}
        </button>
      )}
      {older === undefined && isCompacted && <span class="hint">Older {of} have been compacted.</span>}
    </p>
  );
}
