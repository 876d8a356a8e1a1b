interface SparklineProps {
  readonly label: string;
  /** Undefined where nothing was measured, which is drawn as a gap. */
  readonly values: readonly (number | undefined)[];
  /** The latest value, formatted for display. */
  readonly latest: string;
}

const WIDTH = 240;
const HEIGHT = 44;

/** A small chart of a metric's recent values, beside its latest value. */
export function Sparkline({ label, values, latest }: SparklineProps) {
  const most = Math.max(...values.map((value) => value ?? 0), 1e-9);
  const step = WIDTH / Math.max(1, values.length - 1);
  const runs: (readonly [x: number, y: number])[][] = [];
  for (const [at, value] of values.entries()) {
    if (value === undefined) continue;
    if (values[at - 1] === undefined) runs.push([]);
    runs.at(-1)?.push([at * step, HEIGHT - 2 - (value / most) * (HEIGHT - 6)]);
  }
  return (
    <figure class="sparkline">
      <figcaption>
        {label} <strong>{latest}</strong>
      </figcaption>
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
        {runs.map((run) => {
          const points = run.map(([x, y]) => `${x.toFixed(1)},${y.toFixed(1)}`);
          return (
            <g key={points[0]}>
              <polygon points={`${run[0]?.[0]},${HEIGHT} ${points.join(" ")} ${run.at(-1)?.[0]},${HEIGHT}`} />
              {/* The first point is repeated, so that a single sample is drawn as a dot. */}
              <polyline points={[points[0], ...points].join(" ")} />
            </g>
          );
        })}
      </svg>
    </figure>
  );
}
