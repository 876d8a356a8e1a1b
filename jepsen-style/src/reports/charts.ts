import { html, type Markup } from "./markup.ts";
import type { RecordedFault, RunRecord } from "./run-record.ts";

/** The number of time buckets. Each is a few pixels wide. */
const BUCKETS = 120;

/** The size of a chart, in the units of its view box. */
const WIDTH = 1_000;
const HEIGHT = 130;
const LEFT = 64;
const LANE_HEIGHT = 16;

interface Bucket {
  ok: number;
  fail: number;
  info: number;
  errors: number;
  readonly latencies: number[];
}

/** Draws throughput, latency and error rate over time, with fault periods in the background. */
export function drawCharts({ operations, faults, duration, isTimed }: RunRecord): Markup {
  if (!isTimed || duration === 0)
    return html`${drawFaults(faults, duration || 1, false)}<p>The history has no timestamps, so there are no rates to draw.</p>`;
  const buckets = Array.from(
    { length: BUCKETS },
    (): Bucket => ({ ok: 0, fail: 0, info: 0, errors: 0, latencies: [] }),
  );
  for (const { type, isError, startedAt, endedAt } of operations) {
    const bucket = buckets[Math.min(BUCKETS - 1, Math.floor((endedAt / duration) * BUCKETS))];
    if (bucket === undefined) continue;
    bucket[type] += 1;
    if (isError) bucket.errors += 1;
    if (type === "ok") bucket.latencies.push(endedAt - startedAt);
  }
  const perSecond = 1_000 / (duration / BUCKETS);
  const rate = (count: (bucket: Bucket) => number): number[] =>
    buckets.map((bucket) => count(bucket) * perSecond);
  const latency = (share: number): (number | undefined)[] =>
    buckets.map(({ latencies }) => quantile(latencies, share));
  const percent = (count: (bucket: Bucket) => number): number[] =>
    buckets.map((bucket) => (100 * count(bucket)) / Math.max(1, bucket.ok + bucket.fail + bucket.info));
  const shading = shade(faults, duration);
  return html`${drawFaults(faults, duration, true)}
${drawLines("Operations per second", "/s", shading, [
  { name: "ok", values: rate(({ ok }) => ok) },
  { name: "fail", values: rate(({ fail }) => fail) },
  { name: "info", values: rate(({ info }) => info) },
])}
${drawLines("Latency of ok operations", " ms", shading, [
  { name: "median", values: latency(0.5) },
  { name: "p99", values: latency(0.99) },
])}
${drawLines("Operations that did not succeed", " %", shading, [
  { name: "expected", values: percent(({ fail, info, errors }) => fail + info - errors) },
  { name: "errors", values: percent(({ errors }) => errors) },
])}
${drawAxis(duration)}`;
}

/** Undefined if there are no values. */
function quantile(values: number[], share: number): number | undefined {
  values.sort((a, b) => a - b);
  return values[Math.min(values.length - 1, Math.floor(values.length * share))];
}

function x(time: number, duration: number): string {
  return (LEFT + (Math.min(Math.max(time, 0), duration) / duration) * (WIDTH - LEFT)).toFixed(1);
}

function shade(faults: readonly RecordedFault[], duration: number): Markup[] {
  return faults.map(({ startedAt, endedAt }) => {
    const width = Number(x(endedAt, duration)) - Number(x(startedAt, duration));
    return html`<rect class="fault" x="${x(startedAt, duration)}" y="0" width="${width}" height="${HEIGHT}"/>`;
  });
}

function drawFaults(faults: readonly RecordedFault[], duration: number, isTimed: boolean): Markup {
  const moment = (at: number): string => (isTimed ? `${(at / 1_000).toFixed(1)} s` : `event ${at}`);
  const names = [...new Set(faults.map(({ nemesis }) => nemesis))];
  if (names.length === 0) return html`<p>No faults were recorded.</p>`;
  const height = names.length * LANE_HEIGHT;
  const bars = faults.map(({ nemesis, description, startedAt, endedAt }) => {
    const width = Math.max(2, Number(x(endedAt, duration)) - Number(x(startedAt, duration)));
    const y = names.indexOf(nemesis) * LANE_HEIGHT + 2;
    const place = html`x="${x(startedAt, duration)}" y="${y}" width="${width}" height="${LANE_HEIGHT - 4}"`;
    return html`<rect class="strike" ${place}><title>${description}, ${moment(startedAt)} to ${moment(endedAt)}</title></rect>`;
  });
  const labels = names.map((name, lane) => html`<text x="0" y="${lane * LANE_HEIGHT + 12}">${name}</text>`);
  return html`<figure><figcaption>Faults</figcaption><svg viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="Faults over time">${labels}${bars}</svg></figure>`;
}

interface Line {
  readonly name: string;
  /** The data points. An undefined value leaves a gap in the line. */
  readonly values: readonly (number | undefined)[];
}

function drawLines(title: string, unit: string, shading: readonly Markup[], lines: readonly Line[]): Markup {
  const top = Math.max(1, ...lines.flatMap(({ values }) => values.filter((value) => value !== undefined)));
  const y = (value: number): number => HEIGHT - 4 - (value / top) * (HEIGHT - 16);
  const paths = lines.flatMap(({ name, values }) => {
    const step = (WIDTH - LEFT) / values.length;
    const pieces: string[][] = [[]];
    for (const [at, value] of values.entries()) {
      if (value === undefined) pieces.push([]);
      else pieces.at(-1)?.push(`${(LEFT + (at + 0.5) * step).toFixed(1)},${y(value).toFixed(1)}`);
    }
    // An isolated point is drawn as a zero-length line, which its round caps make visible.
    return pieces
      .filter((points) => points.length > 0)
      .map((points) => [...points, ...points.slice(-1)].join(" "))
      .map((points) => html`<polyline class="line ${name}" points="${points}"/>`);
  });
  const legend = lines.map(({ name }) => html` <span class="key ${name}">${name}</span>`);
  const scale = html`<text x="0" y="14">${format(top)}${unit}</text><text x="0" y="${HEIGHT - 4}">0</text>`;
  return html`<figure><figcaption>${title}${legend}</figcaption><svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${title}, at most ${format(top)}${unit}">${shading}${scale}${paths}</svg></figure>`;
}

function format(value: number): string {
  return value >= 10 ? Math.round(value).toLocaleString("en") : value.toFixed(1);
}

/** The number of tick marks on the time axis. */
const MARKS = 6;

function drawAxis(duration: number): Markup {
  const marks = Array.from({ length: MARKS }, (_, at) => {
    const time = (duration * at) / (MARKS - 1);
    const anchor = at === MARKS - 1 ? "end" : at === 0 ? "start" : "middle";
    return html`<text x="${x(time, duration)}" y="12" text-anchor="${anchor}">${(time / 1_000).toFixed(duration < 10_000 ? 1 : 0)} s</text>`;
  });
  return html`<svg viewBox="0 0 ${WIDTH} 16" aria-hidden="true">${marks}</svg>`;
}

/** Renders a table of operation outcomes by function. */
export function tabulate(counts: RunRecord["counts"]): Markup {
  const rows = Object.entries(counts).map(
    ([f, { ok, fail, info }]) =>
      html`<tr><th scope="row">${f}</th><td>${ok}</td><td>${fail}</td><td>${info}</td></tr>`,
  );
  return html`<table><thead><tr><th scope="col">Function</th><th scope="col">ok</th><th scope="col">fail</th><th scope="col">info</th></tr></thead><tbody>${rows}</tbody></table>`;
}
