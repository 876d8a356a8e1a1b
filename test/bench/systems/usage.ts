import { readFileSync, writeFileSync } from "node:fs";
import { sleep } from "../../eventually.ts";

/** Clock ticks per second in /proc, the same on every Linux that Node runs on. */
const TICKS_PER_SECOND = 100;
/** Idle time after which most garbage has been collected. */
const SETTLE_MS = 3_000;
/** Written to clear_refs to reset the peak of resident memory. */
const RESET_PEAK = "5";

/** Returns the total user and system CPU time of the processes, in seconds. Linux only. */
export function processorSeconds(pids: readonly number[]): number {
  return sum(pids, (pid) => statSeconds(pid, 14));
}

/** Total CPU time of a process's exited children, in seconds. */
export function endedChildrenSeconds(pid = process.pid): number {
  return statSeconds(pid, 16);
}

/**
 * Returns the sum of two adjacent fields of /proc/PID/stat: user time at `field`, and system time after it.
 */
function statSeconds(pid: number, field: number): number {
  // The parenthesized process name may contain any character. Field 3 follows it.
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[field - 3]) + Number(fields[field - 2])) / TICKS_PER_SECOND;
}

/** Returns a process's anonymous resident memory, which the kernel cannot reclaim. */
export function anonymousBytes(pid: number): number {
  return memory(pid, "RssAnon");
}

/** Resets the peak that {@link peakBytes} reads. */
export function resetPeak(pids: readonly number[]): void {
  for (const pid of pids) writeFileSync(`/proc/${pid}/clear_refs`, RESET_PEAK);
}

/** Returns the sum of the processes' peak resident memory since the last reset. Linux only. */
export function peakBytes(pids: readonly number[]): number {
  return sum(pids, (pid) => memory(pid, "VmHWM"));
}

/** Waits for an idle process to settle, and returns its resident memory. Linux only. */
export async function settledBytes(pid: number): Promise<number> {
  await sleep(SETTLE_MS);
  return residentBytes(pid);
}

/** Linux only. */
export function residentBytes(pid: number): number {
  return memory(pid, "VmRSS");
}

function memory(pid: number, field: string): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(status)?.[1]) * 1024;
}

function sum(pids: readonly number[], value: (pid: number) => number): number {
  return pids.reduce((total, pid) => total + value(pid), 0);
}
