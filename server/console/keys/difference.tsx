import { useMemo } from "preact/hooks";
import { LongText } from "../parts/long-text.tsx";
import { counted } from "../parts/quantity.ts";
import { type Line, linesBetween } from "./changes.ts";

/** The number of context lines around a change. */
const AROUND = 3;
/** The maximum number of lines that are drawn. More would take seconds. */
const SHOWN_LINES_MAX = 20_000;

const signs = { same: " ", gone: "−", new: "+" } as const;

/** Shows the diff of two texts: the changed lines with context. */
export function Difference({ before, after }: { readonly before: string; readonly after: string }) {
  const lines = useMemo(() => withGaps(linesBetween(before, after)), [before, after]);
  if (before === after) return <p class="hint">No differences.</p>;
  return (
    <>
      <LongText label="Diff">
        {lines
          .slice(0, SHOWN_LINES_MAX)
          .map((line) =>
            line === "gap" ? (
              <span class="gap">⋯</span>
            ) : (
              <span class={line.kind}>{`${signs[line.kind]} ${line.text.replaceAll("\r", "␍")}\n`}</span>
            ),
          )}
      </LongText>
      {lines.length > SHOWN_LINES_MAX && (
        <p class="banner risky">
          This diff is incomplete: it has {counted(lines.length - SHOWN_LINES_MAX, "more line")}.
        </p>
      )}
    </>
  );
}

/** Replaces each run of lines that are far from a change with a gap. */
function withGaps(lines: readonly Line[]): (Line | "gap")[] {
  const isNear = lines.map((_, at) =>
    lines.slice(Math.max(0, at - AROUND), at + AROUND + 1).some(({ kind }) => kind !== "same"),
  );
  return lines.flatMap((line, at): (Line | "gap")[] => {
    if (isNear[at]) return [line];
    return isNear[at - 1] === false ? [] : ["gap"];
  });
}
