import type { LogEntry } from "../../../server/src/raft/index.ts";
import { Random } from "../world/random.ts";
import { type DiskFaults, noFaults } from "./disk-faults.ts";
import { closeSync, fsyncSync, mkdirSync, openSync, renameSync, writeSync } from "./file-system.ts";
import { type DiskOptions, SimulatedDisk, setCurrentDisk } from "./simulated-disk.ts";

/** Location of the disk in these tests, and of its files. */
export const ROOT = "/simulated/n1";
export const LOG = `${ROOT}/log`;
export const STATE = `${ROOT}/state.db`;

/** Creates a disk and a process for it, and makes that process current. */
export function startDisk(seed: number, options: Partial<DiskOptions> = {}): SimulatedDisk {
  const disk = new SimulatedDisk({ root: ROOT, random: new Random(seed).next, ...options });
  disk.boot();
  setCurrentDisk(disk);
  mkdirSync(ROOT, { recursive: true });
  return disk;
}

export function faults(some: Partial<DiskFaults>): DiskFaults {
  return { ...noFaults, ...some };
}

export function entry(index: number, term = 1): LogEntry {
  return { index, term, kind: "commands", data: Uint8Array.of(index) };
}

/** Calls `work`; its writes are visible but not durable, though the disk reports them as synced. */
export function withoutSync(disk: SimulatedDisk, work: () => void): void {
  const before = disk.faults;
  disk.faults = { ...before, liesAboutSync: true };
  try {
    work();
  } finally {
    disk.faults = before;
  }
}

/** Simulates a power failure and restarts the process. */
export function failPower(disk: SimulatedDisk): void {
  disk.crash({ power: true });
  disk.boot();
}

/**
 * Replaces a file's contents the way the server does. `synced` controls whether the data is synced before the
 * rename.
 */
export function replaceFile(file: string, text: string, synced = true): void {
  const descriptor = openSync(`${file}.new`, "w", 0o600);
  writeSync(descriptor, text);
  if (synced) fsyncSync(descriptor);
  closeSync(descriptor);
  renameSync(`${file}.new`, file);
}

/** Syncs the directory of the disk. */
export function syncDirectory(): void {
  const descriptor = openSync(ROOT, "r");
  fsyncSync(descriptor);
  closeSync(descriptor);
}
