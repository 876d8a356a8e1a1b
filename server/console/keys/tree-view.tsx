import { useEffect, useState } from "preact/hooks";
import { wholeStore } from "#common/pathless-keys";
import { keyAddress } from "../frame/route.ts";
import { idOf, type Row, type Tree } from "./tree.ts";
import { elementOf, TreeRow } from "./tree-row.tsx";
import { ROW_PX, useScrolledRows } from "./use-scrolled-rows.ts";

interface TreeViewProps {
  readonly tree: Tree;
  /** The selected key. */
  readonly selected: string;
  /** Called with the visible rows. */
  readonly seen: (rows: readonly Row[]) => void;
}

/** The key tree. Only the visible rows are rendered. */
export function TreeView({ tree, selected, seen }: TreeViewProps) {
  const { rows } = tree;
  const [active, setActive] = useState(selected);
  const { scroller, first, last, updateViewport, bringIntoView, scrollWhenLoaded } = useScrolledRows(
    tree,
    selected,
  );
  const drawn = rows.slice(first, last);
  useEffect(() => setActive(selected), [selected]);
  useEffect(() => {
    seen(drawn);
    for (const row of drawn) if (row.kind === "after") void tree.more(row.directory);
  });

  const toggle = (path: string): void => {
    if (tree.isOpen(path)) tree.close(path);
    else void tree.open(path);
  };
  const activate = (at: number): void => {
    const row = rows[at];
    if (row === undefined) return;
    // This placeholder row moves as soon as the children that it represents are loaded.
    if (row.kind === "after") void tree.more(row.directory).then(activatePath);
    else setActive(idOf(row));
    bringIntoView(at);
  };
  const activatePath = (path: string | undefined): void => {
    if (path === undefined) return;
    scrollWhenLoaded(path);
    setActive(path);
  };
  const fromStart = (path: string): void => void tree.fromStart(path).then(activatePath);
  const press = (event: KeyboardEvent): void => {
    const at = rows.findIndex((row) => idOf(row) === active);
    const row = rows[at];
    const moves: Readonly<Record<string, () => void>> = {
      ArrowDown: () => activate(at + 1),
      ArrowUp: () => activate(Math.max(0, at - 1)),
      Home: () => (rows[0]?.kind === "before" ? fromStart(rows[0].directory) : activate(0)),
      End: () => activate(rows.length - 1),
      ArrowRight: () => {
        if (row?.kind !== "node" || row.node.isDirectory !== true) return;
        if (row.isOpen) activate(at + 1);
        else toggle(row.node.path);
      },
      ArrowLeft: () => {
        if (row === undefined) return;
        if (row.kind === "node" && row.isOpen) toggle(row.node.path);
        else activate(rows.findLastIndex((each, index) => index < at && each.level < row.level));
      },
      Enter: () => {
        if (row?.kind === "node" && row.node.path === wholeStore) toggle(wholeStore);
        else if (row?.kind === "node") location.hash = keyAddress(row.node.path);
        else if (row?.kind === "before") fromStart(row.directory);
      },
    };
    const move = moves[event.key];
    if (move === undefined) return;
    event.preventDefault();
    move();
  };
  const isHere = drawn.some((row) => idOf(row) === active);
  return (
    <div
      ref={scroller}
      class="tree"
      role="tree"
      aria-label="Keys"
      tabIndex={0}
      aria-activedescendant={isHere ? elementOf(active) : undefined}
      onScroll={updateViewport}
      onKeyDown={press}
    >
      <div role="presentation" class="rows" style={{ height: `${rows.length * ROW_PX}px` }}>
        {drawn.map((row, at) => (
          <TreeRow
            key={idOf(row)}
            row={row}
            top={(first + at) * ROW_PX}
            isSelected={row.kind === "node" && row.node.path === selected}
            isActive={idOf(row) === active}
            toggle={toggle}
            fromStart={fromStart}
          />
        ))}
      </div>
    </div>
  );
}
