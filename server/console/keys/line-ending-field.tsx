import { Select } from "../parts/select.tsx";
import { type LineEnding, lineEndingOf } from "./line-endings.ts";

const endings: readonly (readonly [LineEnding, string])[] = [
  ["lf", "LF"],
  ["crlf", "CRLF"],
  ["mixed", "Mixed (keep)"],
];

interface LineEndingFieldProps {
  /** The text whose line endings apply until the user selects others. */
  readonly original: string;
  readonly selected: LineEnding | undefined;
  readonly select: (ending: LineEnding | undefined) => void;
}

/** Selects the line endings of a value. Selecting those of the original is reported as no selection. */
export function LineEndingField({ original, selected, select }: LineEndingFieldProps) {
  const own = lineEndingOf(original);
  return (
    <Select
      label="Line endings"
      options={endings.filter(([name]) => name !== "mixed" || own === "mixed")}
      value={selected ?? own}
      choose={(ending) => select(ending === own ? undefined : ending)}
    />
  );
}
