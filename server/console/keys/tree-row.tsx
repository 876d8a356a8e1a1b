import { wholeStore } from "#common/pathless-keys";
import { keyAddress } from "../frame/route.ts";
import { Icon } from "../parts/icon.tsx";
import { visibleName } from "../parts/visible-name.ts";
import { idOf, labelOf, type Row } from "./tree.ts";

interface TreeRowProps {
  readonly row: Row;
  readonly top: number;
  readonly isSelected: boolean;
  readonly isActive: boolean;
  readonly toggle: (path: string) => void;
  readonly fromStart: (path: string) => void;
}

/** One row of the tree, absolutely positioned in the virtual list. */
export function TreeRow({ row, top, isSelected, isActive, toggle, fromStart }: TreeRowProps) {
  const style = { top: `${top}px`, paddingInlineStart: `${row.level * 16 - 8}px` };
  if (row.kind !== "node") {
    const isBefore = row.kind === "before";
    const start = isBefore ? () => fromStart(row.directory) : undefined;
    return (
      // biome-ignore lint/a11y/useKeyWithClickEvents: the tree hears the keys for all its rows
      <div
        id={elementOf(idOf(row))}
        role="treeitem"
        class={`row edge${isActive ? " active" : ""}`}
        style={style}
        aria-level={row.level}
        tabIndex={-1}
        onClick={start}
      >
        {isBefore ? "Show previous keys…" : "Loading more…"}
      </div>
    );
  }
  const { node, level, isOpen } = row;
  const { isDirectory = false, isKey = false, isLeased = false } = node;
  const select = (): void => {
    if (isDirectory && (!isKey || isSelected)) toggle(node.path);
    if (node.path !== wholeStore) location.hash = keyAddress(node.path);
  };
  const turn = (event: Event): void => {
    event.stopPropagation();
    toggle(node.path);
  };
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the tree hears the keys for all its rows
    <div
      id={elementOf(node.path)}
      role="treeitem"
      class={`row${isActive ? " active" : ""}`}
      style={style}
      aria-level={level}
      aria-selected={isSelected}
      aria-expanded={isDirectory ? isOpen : undefined}
      tabIndex={-1}
      title={node.path}
      onClick={select}
    >
      {/* biome-ignore lint/a11y/useKeyWithClickEvents lint/a11y/noStaticElementInteractions: the arrow keys do the same */}
      <span
        class={`turn${isDirectory ? "" : " none"}${isOpen ? " open" : ""}`}
        onClick={isDirectory ? turn : undefined}
      >
        <Icon name="open" />
      </span>
      <Icon name={!isKey ? "folder" : isLeased ? "leased" : "key"} />
      <span class="name">
        {node.path === wholeStore
          ? "Keys without a leading slash"
          : visibleName(level === 1 && node.path.lastIndexOf("/") > 0 ? node.path : labelOf(node.path))}
      </span>
    </div>
  );
}

/** Returns the DOM ID of a row. */
export function elementOf(id: string): string {
  return `key-${encodeURIComponent(id)}`;
}
