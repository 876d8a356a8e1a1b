import { inDigits } from "../statistics.ts";
import { table } from "../table.ts";
import type { Count } from "./measure.ts";
import { WINDOW_CALLS } from "./plan.ts";

/** C++ names can fill several lines. */
const NAME_LENGTH_MAX = 120;

const figures = [
  ["instructions", "instructions"],
  ["bytes", "allocated bytes"],
  ["systemCalls", "system calls"],
] as const;

const perCall = (total: number): string => inDigits(total / WINDOW_CALLS);

/** Formats the cost of one call, beside that of a baseline that was counted with the same plan. */
export function countTable(counts: readonly Count[], baseline: readonly Count[] | undefined): string {
  const head = figures.flatMap(([, title]) =>
    baseline === undefined ? title : [title, "baseline", "ratio"],
  );
  const rows = counts.map((count, at) => {
    const cells = figures.flatMap(([figure]) => {
      const [now, before] = [count[figure], baseline?.[at]?.[figure]];
      return before === undefined ? perCall(now) : [perCall(now), perCall(before), (now / before).toFixed(3)];
    });
    return [count.call, count.role, ...cells];
  });
  return table([["", "", ...head], ...rows]);
}

/** Lists the functions that execute the most instructions themselves. */
export function functionList({ call, role, functions }: Count, length: number): string {
  const lines = [...functions]
    .sort(([, a], [, b]) => b.own - a.own)
    .slice(0, length)
    .map(([name, { own, callees }]) => {
      const cells = [own, own + callees].map((total) => perCall(total).padStart(10));
      return [...cells, name.slice(0, NAME_LENGTH_MAX)].join("  ");
    });
  return [`${call}, ${role}: instructions for one call, without and with callees`, ...lines].join("\n");
}
