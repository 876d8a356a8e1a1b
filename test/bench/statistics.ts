/** Latencies, in milliseconds. */
export interface Latencies {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
}

/** Returns the value below which `fraction` of the sorted values lie. */
export function percentile(sorted: Float64Array | readonly number[], fraction: number): number {
  const index = Math.min(sorted.length - 1, Math.floor(sorted.length * fraction));
  return sorted[index] ?? Number.NaN;
}

export function median(values: readonly number[]): number {
  return percentile(
    [...values].sort((a, b) => a - b),
    0.5,
  );
}

/**
 * Whether a warm-up has done its work: its last two slices were hardly faster than the two before them.
 * `rates` has the rate of each slice so far.
 */
export function isSteady(rates: readonly number[]): boolean {
  return rates.length >= 4 && Math.max(...rates.slice(-2)) <= 1.05 * Math.max(...rates.slice(-4, -2));
}

/** Summarizes latencies given in microseconds. */
export function latenciesOf(micros: readonly number[]): Latencies {
  const sorted = Float64Array.from(micros).sort();
  const at = (fraction: number): number => percentile(sorted, fraction) / 1_000;
  return { p50Ms: at(0.5), p99Ms: at(0.99), p999Ms: at(0.999) };
}

/** Formats a number with three significant digits, but keeps all integer digits. */
export function inDigits(number: number): string {
  if (number === 0) return "0";
  return Math.abs(number) >= 100 ? Math.round(number).toLocaleString("en") : number.toPrecision(3);
}
