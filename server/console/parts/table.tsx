import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

/** The most columns that fit a narrow screen. */
const NARROW_COLUMNS_MAX = 3;

interface TableProps {
  readonly label: string;
  /** The column headings. Numeric columns begin with "#", and button columns have an empty heading. */
  readonly columns: readonly string[];
  /** Whether the cells need no headings on a narrow screen, which shows those of a wide row below each other. */
  readonly isStacked?: boolean;
  readonly children: ComponentChildren;
}

/** A table that scrolls horizontally if it is too wide, also with the keyboard. */
export function Table({ label, columns, isStacked = false, children }: TableProps) {
  const table = useRef<HTMLTableElement>(null);
  const headings = columns.map((column) => column.replace(/^#/, ""));
  const isLabelled = !isStacked && columns.length > NARROW_COLUMNS_MAX;
  useLayoutEffect(() => {
    for (const cell of table.current?.querySelectorAll("td") ?? [])
      cell.dataset.heading = headings[cell.cellIndex];
  });
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: whoever has no mouse must reach it to scroll it
    <section class="scroll" aria-label={label} tabIndex={0}>
      <table ref={table} class={isStacked ? "stacked" : isLabelled ? "stacked labelled" : undefined}>
        <thead>
          <tr>
            {columns.map((column, at) => (
              <th key={column} class={column.startsWith("#") ? "number" : undefined}>
                {column === "" ? <span class="unseen">Actions</span> : headings[at]}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </section>
  );
}
