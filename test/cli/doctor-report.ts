/** The warnings of `quorate doctor` that a busy or paused machine causes in a healthy cluster. */
const SLOWNESS =
  /^warning {2}.*(?:latency of its log writes|loop was recently blocked|the leader changed).*\n(?: .*\n)*/gm;

/**
 * Returns the exit code and output that `quorate doctor` would have on a fast machine. A report with any
 * other warning or error is returned unchanged.
 */
export function onFastMachine(code: number | null, output: string): { code: number | null; output: string } {
  const summary = new RegExp(`: 0 errors, ${output.match(SLOWNESS)?.length ?? 0} warnings?$`, "m");
  return code === 1 && summary.test(output)
    ? { code: 0, output: output.replace(SLOWNESS, "").replace(summary, ": no problems found") }
    : { code, output };
}
