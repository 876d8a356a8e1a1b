import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { idOf, type Tree } from "./tree.ts";

/**
 * The row height in pixels, which must match the style sheet, and the number of extra rows rendered above and
 * below the viewport.
 */
export const ROW_PX = 30;
const SPARE_ROWS = 12;

/**
 * The range of rows to render, from `first` to `last` (exclusive). Call `updateViewport` whenever `scroller`
 * scrolls.
 */
export function useScrolledRows(tree: Tree, selected: string) {
  const { rows } = tree;
  const scroller = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ top: 0, height: 600 });
  /**
   * The scroll anchor: the first fully visible row and its offset from the top; undefined at the start of the
   * tree.
   */
  const held = useRef<{ readonly id: string; readonly at: number; readonly belowPx: number } | undefined>(
    undefined,
  );
  const first = Math.max(0, Math.floor(view.top / ROW_PX) - SPARE_ROWS);
  const last = Math.min(rows.length, Math.ceil((view.top + view.height) / ROW_PX) + SPARE_ROWS);
  const updateViewport = (): void => {
    const { scrollTop = 0, clientHeight: height = 600 } = scroller.current ?? {};
    setView({ top: scrollTop, height });
    const at = Math.ceil(scrollTop / ROW_PX);
    const row = scrollTop === 0 ? undefined : tree.rows[at];
    held.current = row && { id: idOf(row), at, belowPx: at * ROW_PX - scrollTop };
  };
  const bringIntoView = (at: number): void => {
    const element = scroller.current;
    if (element === null) return;
    const top = at * ROW_PX;
    if (top < element.scrollTop) element.scrollTop = top;
    else if (top + ROW_PX > element.scrollTop + element.clientHeight) {
      element.scrollTop = top + ROW_PX - element.clientHeight;
    }
  };
  useLayoutEffect(() => {
    addEventListener("resize", updateViewport);
    return () => removeEventListener("resize", updateViewport);
  }, [tree]);
  // Keep the visible rows in place when rows are inserted or removed above them.
  useLayoutEffect(() => {
    const { id, at = 0, belowPx = 0 } = held.current ?? {};
    const now = id === undefined ? -1 : rows.findIndex((row) => idOf(row) === id);
    if (now >= 0 && now !== at && scroller.current !== null)
      scroller.current.scrollTop = now * ROW_PX - belowPx;
    updateViewport();
  }, [rows]);
  /** A row to scroll into view once it is loaded. */
  const wanted = useRef<string | undefined>(undefined);
  useLayoutEffect(() => {
    wanted.current = selected;
  }, [selected]);
  useLayoutEffect(() => {
    const at = wanted.current === undefined ? -1 : rows.findIndex((row) => idOf(row) === wanted.current);
    if (at < 0) return;
    wanted.current = undefined;
    bringIntoView(at);
  });
  const scrollWhenLoaded = (path: string): void => {
    wanted.current = path;
  };
  return { scroller, first, last, updateViewport, bringIntoView, scrollWhenLoaded };
}
