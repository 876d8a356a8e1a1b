import { median } from "../statistics.ts";
import type { SystemName } from "../systems/system.ts";
import { type CaseName, cases } from "./cases.ts";
import type { Results } from "./results.ts";

const PANEL = { width: 430, height: 330, left: 62, right: 16, top: 40, bottom: 46 };
const LEGEND_HEIGHT = 34;
/** Space for the last axis label, half of which extends beyond the panel. */
const MARGIN_RIGHT = 20;
/** A colour-blind-safe palette for light backgrounds. */
const COLORS: Readonly<Record<SystemName, string>> = {
  quorate: "#0072b2",
  etcd: "#d55e00",
  zookeeper: "#009e73",
};
/** The cases plotted, side by side. */
const PLOTTED: readonly CaseName[] = ["put", "get"];

/** A system's result at one concurrency level. */
interface Point {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/**
 * Plots throughput against latency as SVG, with a line for each system and a point for each concurrency
 * level.
 */
export function plot(results: Results): string {
  const panels = PLOTTED.filter((name) => results.rows.some((row) => row.case === name));
  const [width, height] = [PANEL.width * panels.length + MARGIN_RIGHT, PANEL.height + LEGEND_HEIGHT];
  const legend = results.systems.map(({ name, title }, i) => {
    const x = PANEL.left + i * 150;
    return [
      line(
        [
          [x, 17],
          [x + 24, 17],
        ],
        COLORS[name],
      ),
      text(x + 30, 21, title),
    ];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="12">`,
    "<title>Throughput against latency</title>",
    "<style>polyline{fill:none;stroke:#ddd}</style>",
    `<rect width="${width}" height="${height}" fill="white"/>`,
    ...legend.flat(),
    text(PANEL.left + results.systems.length * 150, 21, "median; dashed: p99"),
    ...panels.map(
      (name, i) =>
        `<g transform="translate(${i * PANEL.width} ${LEGEND_HEIGHT})">\n${panel(results, name)}\n</g>`,
    ),
    "</svg>\n",
  ].join("\n");
}

function panel(results: Results, name: CaseName): string {
  const series = results.systems.map((system, i) => ({ ...system, points: pointsOf(results, name, i) }));
  const all = series.flatMap(({ points }) => points);
  const x = scale(
    all.map(({ perSecond }) => perSecond),
    PANEL.left,
    PANEL.width - PANEL.right,
  );
  const y = scale(
    all.flatMap(({ p50Ms, p99Ms }) => [p50Ms, p99Ms]),
    PANEL.height - PANEL.bottom,
    PANEL.top,
  );
  const [bottom, right] = [PANEL.height - PANEL.bottom, PANEL.width - PANEL.right];
  return [
    text(PANEL.left, 22, cases[name].title, ' font-weight="bold"'),
    ...x.ticks.flatMap((tick) => [
      line([
        [x.at(tick), PANEL.top],
        [x.at(tick), bottom],
      ]),
      text(x.at(tick), bottom + 16, tick.toLocaleString("en"), ' text-anchor="middle"'),
    ]),
    ...y.ticks.flatMap((tick) => [
      line([
        [PANEL.left, y.at(tick)],
        [right, y.at(tick)],
      ]),
      text(PANEL.left - 6, y.at(tick) + 4, `${tick} ms`, ' text-anchor="end"'),
    ]),
    text((PANEL.left + right) / 2, bottom + 34, "operations a second", ' text-anchor="middle"'),
    ...series.flatMap(({ name: system, points }) => [
      line(
        points.map((point) => [x.at(point.perSecond), y.at(point.p50Ms)]),
        COLORS[system],
      ),
      line(
        points.map((point) => [x.at(point.perSecond), y.at(point.p99Ms)]),
        COLORS[system],
        ' stroke-dasharray="5 4"',
      ),
      ...points.map(
        ({ perSecond, p50Ms }) =>
          `<circle cx="${x.at(perSecond)}" cy="${y.at(p50Ms)}" r="4" fill="${COLORS[system]}"/>`,
      ),
    ]),
  ].join("\n");
}

function pointsOf(results: Results, name: CaseName, system: number): Point[] {
  return results.rows.flatMap((row) => {
    const outcome = row.outcomes[system];
    if (row.case !== name || outcome === undefined || "unmeasured" in outcome) return [];
    const middle = (key: "perSecond" | "p50Ms" | "p99Ms"): number =>
      median(outcome.runs.map((run) => run[key]));
    return { perSecond: middle("perSecond"), p50Ms: middle("p50Ms"), p99Ms: middle("p99Ms") };
  });
}

/** Returns a logarithmic scale between two coordinates, with its range rounded to powers of ten. */
function scale(
  values: readonly number[],
  from: number,
  to: number,
): { at(value: number): number; ticks: number[] } {
  const [low, high] = [
    Math.floor(Math.log10(Math.min(...values))),
    Math.ceil(Math.log10(Math.max(...values))),
  ];
  const decades = Math.max(1, high - low);
  return {
    at: (value) => Math.round((from + ((Math.log10(value) - low) / decades) * (to - from)) * 10) / 10,
    ticks: Array.from({ length: decades + 1 }, (_, i) => 10 ** (low + i)),
  };
}

/** Draws a line in the given colour, or a grid line if there is none. */
function line(points: readonly (readonly [x: number, y: number])[], color?: string, more = ""): string {
  const style = color === undefined ? "" : ` style="stroke:${color};stroke-width:2"`;
  return `<polyline points="${points.map((point) => point.join(",")).join(" ")}"${style}${more}/>`;
}

function text(x: number, y: number, content: string, more = ""): string {
  return `<text x="${x}" y="${y}"${more}>${content}</text>`;
}
