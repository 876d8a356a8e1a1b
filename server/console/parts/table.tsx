import type { ComponentChildren } from "preact";

interface TableProps {
  readonly label: string;
  /** The column headings. Numeric columns begin with "#", and button columns have an empty heading. */
  readonly columns: readonly string[];
  /** Whether a narrow screen shows the cells of a row below each other, without the headings. */
  readonly isStacked?: boolean;
  readonly children: ComponentChildren;
}

/** A table that scrolls horizontally if it is too wide, also with the keyboard. */
export function Table({ label, columns, isStacked = false, children }: TableProps) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: whoever has no mouse must reach it to scroll it
    <section class="scroll" aria-label={label} tabIndex={0}>
      <table class={isStacked ? "stacked" : undefined}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column} class={column.startsWith("#") ? "number" : undefined}>
                {column === "" ? <span class="unseen">Actions</span> : column.replace(/^#/, "")}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </section>
  );
}
