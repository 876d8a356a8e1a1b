import { useState } from "preact/hooks";

/** A position in a list whose pages each give the cursor of the next. */
export interface Pages<Cursor> {
  /** The cursor of the current page. */
  readonly cursor: Cursor;
  readonly forward: (cursor: Cursor) => void;
  /** Returns to the previous page; undefined on the first. */
  readonly back: (() => void) | undefined;
  readonly reset: () => void;
}

/** Keeps the pages that the user has gone through. */
export function usePages<Cursor>(first: Cursor): Pages<Cursor> {
  const [cursors, setCursors] = useState<readonly Cursor[]>([]);
  return {
    cursor: cursors.at(-1) ?? first,
    forward: (cursor) => setCursors([...cursors, cursor]),
    back: cursors.length === 0 ? undefined : () => setCursors(cursors.slice(0, -1)),
    reset: () => setCursors([]),
  };
}

interface PagerProps<Cursor> {
  readonly titles: readonly [back: string, forward: string];
  readonly pages: Pages<Cursor>;
  /** The cursor of the next page, if there is one. */
  readonly next: Cursor | undefined;
  /** What to say on the last page. */
  readonly ending?: string | undefined;
}

/** The buttons for the previous and the next page, unless the list has only one. */
export function Pager<Cursor>({ titles: [back, forward], pages, next, ending }: PagerProps<Cursor>) {
  return (
    <p class="actions">
      {(pages.back !== undefined || next !== undefined) && (
        <>
          <button type="button" disabled={pages.back === undefined} onClick={pages.back}>
            {back}
          </button>
          <button
            type="button"
            disabled={next === undefined}
            onClick={() => next !== undefined && pages.forward(next)}
          >
            {forward}
          </button>
        </>
      )}
      {next === undefined && ending !== undefined && <span class="hint">{ending}</span>}
    </p>
  );
}
