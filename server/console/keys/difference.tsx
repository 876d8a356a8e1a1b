import { LongText } from "../parts/long-text.js";
import { linesBetween } from "./changes.js";

/** The number of context lines around a change. */
const AROUND = 3;

/** Shows the diff of two texts: the changed lines with context. */
export function Difference({ before, after }: { readonly before: string; readonly after: string }) {
  const lines = linesBetween(before, after);
  if (lines === undefined) return <p class="hint">The values are too long to compare.</p>;
  const isNear = lines.map((_, at) =>
    lines.slice(Math.max(0, at - AROUND), at + AROUND + 1).some(({ kind }) => kind !== "same"),
  );
  if (!isNear.includes(true)) return <p class="hint">No differences.</p>;
  return (
    <LongText label="Diff">
      {lines.map(({ kind, text }, at) => {
        if (!isNear[at]) return isNear[at - 1] === true || at === 0 ? <span class="gap">⋯</span> : null;
        const sign = { same: " ", gone: "−", new: "+" }[kind];
        return <span class={kind}>{`${sign} ${text.replaceAll("\r", "␍")}\n`}</span>;
      })}
    </LongText>
  );
}
