import { readFileSync, writeFileSync } from "node:fs";
import { sleep } from "../../cluster/eventually.js";

/** Clock ticks per second in /proc, the same on every Linux that Node runs on. */
const TICKS_PER_SECOND = 100;
/** Milliseconds without load after which most garbage has been collected. */
const SETTLE_MS = 3_000;
/** Written to clear_refs to reset the peak of resident memory. */
const RESET_PEAK = "5";

/**
 * Processor time used by these processes together, in seconds, including the kernel's on their behalf. Linux
 * only.
 */
export function processorSeconds(pids: readonly number[]): number {
  return sum(pids, (pid) => statSeconds(pid, 14));
}

/** Total CPU time of this process's exited children, in seconds. */
export function endedChildrenSeconds(): number {
  return statSeconds(process.pid, 16);
}

/** The user time in a field of /proc/PID/stat, plus the system time in the next. */
function statSeconds(pid: number, field: number): number {
  // The name, in parentheses, may hold anything. Field 3 follows it.
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[field - 3]) + Number(fields[field - 2])) / TICKS_PER_SECOND;
}

/** Resident memory of a process that no file backs, and that the system therefore cannot take back. */
export function anonymousBytes(pid: number): number {
  return memory(pid, "RssAnon");
}

/** Resets the peak that {@link peakBytes} reads. */
export function resetPeak(pids: readonly number[]): void {
  for (const pid of pids) writeFileSync(`/proc/${pid}/clear_refs`, RESET_PEAK);
}

/** Peak resident memory of each of these processes since the last reset, added up. Linux only. */
export function peakBytes(pids: readonly number[]): number {
  return sum(pids, (pid) => memory(pid, "VmHWM"));
}

/** Resident memory of a process after it has been idle for a while. Linux only. */
export async function settledBytes(pid: number): Promise<number> {
  await sleep(SETTLE_MS);
  return memory(pid, "VmRSS");
}

function memory(pid: number, field: string): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(status)?.[1]) * 1024;
}

function sum(pids: readonly number[], value: (pid: number) => number): number {
  return pids.reduce((total, pid) => total + value(pid), 0);
}
