// Finds the files with keys or tokens that every user of the machine can read.
import { constants } from "node:fs";
import { readFile, realpath, stat } from "node:fs/promises";
import { dirname } from "node:path";

/** Where Compose, Swarm and Podman put secrets, and the versioned folder in a volume of Kubernetes. */
const CONTAINER_SECRET = /^\/run\/secrets\/|\/\.\.\d[^/]*\//;

/**
 * Returns the real paths of the files that any user can reach and read. Access for a group is taken as
 * intended, and so are the secrets of a container. Missing files are skipped. Windows has no modes to judge.
 */
export async function readableSecrets(paths: readonly string[]): Promise<string[]> {
  if (process.platform === "win32") return [];
  const found = new Set<string>();
  // One at a time, so that a hung disk blocks just one thread of the pool.
  for (const path of new Set(paths)) {
    const file = await ifReadable(path).catch(() => undefined);
    if (file !== undefined && !CONTAINER_SECRET.test(file)) found.add(file);
  }
  if (found.size === 0) return [];
  const mounts = await readFile("/proc/self/mountinfo", "utf8").catch(() => "");
  return [...found].filter((file) => !isOnContainerMount(file, mounts));
}

async function ifReadable(path: string): Promise<string | undefined> {
  const found = await stat(path);
  if (!found.isFile() || (found.mode & constants.S_IROTH) === 0) return undefined;
  const file = await realpath(path);
  for (let inner = file; dirname(inner) !== inner; inner = dirname(inner)) {
    if (((await stat(dirname(inner))).mode & constants.S_IXOTH) === 0) return undefined;
  }
  return file;
}

/**
 * Whether a file is on a read-only mount from memory or from another place, as in a container. Its mode
 * cannot be changed here, and the directories that protect it on the host are not visible. A service's
 * sandbox also has read-only mounts, but leaves each directory in its place.
 *
 * @param mounts the text of /proc/self/mountinfo.
 */
export function isOnContainerMount(file: string, mounts: string): boolean {
  const holding = mounts.split("\n").flatMap((line) => {
    const [own = "", fileSystemFields = ""] = line.split(" - ");
    const [, , , source = "", point = "/", flags = ""] = own.split(" ").map(unescaped);
    if (!`${file}/`.startsWith(`${point}/`)) return [];
    const isMoved = source !== "/" && !source.endsWith(point);
    const isInMemory = /^(?:tmpfs|ramfs) /.test(fileSystemFields);
    return [{ point, isContainerMount: flags.split(",").includes("ro") && (isMoved || isInMemory) }];
  });
  return holding.sort((a, b) => a.point.length - b.point.length).at(-1)?.isContainerMount === true;
}

function unescaped(field: string): string {
  return field.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));
}
