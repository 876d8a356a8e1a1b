import { constants, existsSync, readdirSync, readFileSync, readlinkSync } from "node:fs";

const STDERR = 2;
/** Node.js sets the flag on all descriptors below this one, also in a guardian, whose channel follows them. */
const LOW_DESCRIPTORS = 16;
const O_CLOEXEC = 0o2000000;

interface OpenFile {
  readonly fd: number;
  readonly target: string;
  readonly flags: number;
}

/**
 * The descriptors above stderr that this process inherited, such as a lock file, and that `execve` would
 * close: Node.js sets that flag on those with low numbers. Undefined if the system does not tell. The result
 * includes whatever the program has opened so far.
 */
export function inheritedFiles(): readonly OpenFile[] | undefined {
  let files: OpenFile[];
  try {
    files = readdirSync("/proc/self/fd")
      .map(Number)
      // The descriptor that read the directory is closed by now.
      .filter((fd) => fd > STDERR && existsSync(`/proc/self/fd/${fd}`))
      .map((fd) => ({ fd, target: targetOf(fd), flags: flagsOf(fd) }))
      .filter(({ flags }) => (flags & O_CLOEXEC) !== 0);
  } catch {
    return undefined;
  }
  return files.filter((file) => !belongsToEventLoop(file, files));
}

/**
 * The inherited descriptors that a child gets only if they are passed to it. Node.js uses up the free ones below
 * `LOW_DESCRIPTORS` as it starts, so none of them is a file that the program has opened. A socket counts only as a
 * copy of a standard stream.
 */
export function descriptorsForChildren(): number[] {
  return (inheritedFiles() ?? [])
    .filter(({ fd }) => fd < LOW_DESCRIPTORS)
    .filter(({ target }) => !target.startsWith("socket:") || [0, 1, STDERR].map(targetOf).includes(target))
    .map(({ fd }) => fd);
}

function targetOf(fd: number): string {
  return readlinkSync(`/proc/self/fd/${fd}`);
}

function flagsOf(fd: number): number {
  const flags = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, "utf8"))?.[1];
  return flags === undefined ? O_CLOEXEC : Number.parseInt(flags, 8);
}

/** An event loop has kernel objects such as epoll, a spare /dev/null to read, and both ends of some pipes. */
function belongsToEventLoop(file: OpenFile, all: readonly OpenFile[]): boolean {
  const { target } = file;
  if (target.startsWith("pipe:"))
    return all.some((each) => each.target === target && isWriteOnly(each) !== isWriteOnly(file));
  return target.startsWith("anon_inode:") || (target === "/dev/null" && !isWriteOnly(file));
}

function isWriteOnly({ flags }: OpenFile): boolean {
  return (flags & constants.O_WRONLY) !== 0;
}
