import { readlinkSync, rmSync } from "node:fs";
import { mkdtemp, readdir, rm, stat, statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

const memoryFolder = "/dev/shm";
/**
 * The free space required on the RAM disk, in bytes: enough for about twenty servers. Containers usually have
 * 64 MiB, which four would fill.
 */
const MEMORY_BYTES_MIN = 268_435_456;
/**
 * The prefix of directory names. It includes the PID namespace, because different containers can use the same
 * PIDs.
 */
const prefix = `quorate-testing-${processNamespace()}-`;
/**
 * The age in milliseconds after which another container's folders are removed, since there is no way to check
 * whether their processes are still running.
 */
const STALE_MS = 3_600_000;

/** Folders in use: removed when the process exits, at the latest. */
const used = new Set<string>();
const removeAll = (): void => {
  for (const folder of used) rmSync(folder, { recursive: true, force: true });
};

/** Creates a directory for the servers' logs, on a RAM disk if the system has one with enough space. */
export async function makeFolder(): Promise<string> {
  const parent = (await hasMemory()) ? memoryFolder : tmpdir();
  await removeStale(parent);
  const folder = await mkdtemp(join(parent, `${prefix}${process.pid}-`));
  if (used.size === 0) process.on("exit", removeAll);
  used.add(folder);
  return folder;
}

/** Removes a folder. Never rejects. */
export async function removeFolder(folder: string): Promise<void> {
  await rm(folder, { recursive: true, force: true }).catch(() => undefined);
  used.delete(folder);
  if (used.size === 0) process.off("exit", removeAll);
}

async function hasMemory(): Promise<boolean> {
  try {
    const { bavail, bsize } = await statfs(memoryFolder);
    return bavail * bsize >= MEMORY_BYTES_MIN;
  } catch {
    return false;
  }
}

/** Removes folders left behind by killed processes. */
async function removeStale(parent: string): Promise<void> {
  for (const name of await readdir(parent)) {
    const pid = /^quorate-testing-\d+-(\d+)-/.exec(name)?.[1];
    if (pid === undefined || isAlive(Number(pid))) continue;
    const folder = join(parent, name);
    const isStale =
      name.startsWith(prefix) ||
      (await stat(folder).then(
        ({ mtimeMs }) => Date.now() - mtimeMs > STALE_MS,
        () => false,
      ));
    if (isStale) await rm(folder, { recursive: true, force: true }).catch(() => undefined);
  }
}

/** The number of the process's PID namespace, on Linux. */
function processNamespace(): string {
  try {
    return /\d+/.exec(readlinkSync("/proc/self/ns/pid"))?.[0] ?? "0";
  } catch {
    return "0";
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // A permission error means that the process exists but belongs to another user.
    return !(Reflect.get(Object(error), "code") === "ESRCH");
  }
}
