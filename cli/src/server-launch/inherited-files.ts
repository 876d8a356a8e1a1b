import { existsSync, readdirSync, readFileSync, readlinkSync } from "node:fs";

const STDERR = 2;
const O_CLOEXEC = 0o2000000;

/**
 * Whether `execve` would close a descriptor that this process inherited, such as a lock file or a process
 * manager's channel. Also true if the system does not tell. Call it before the program opens anything.
 */
export function mayLoseInheritedFiles(): boolean {
  let targets: string[];
  try {
    targets = readdirSync("/proc/self/fd")
      .filter((fd) => Number(fd) > STDERR)
      // The descriptor that read the directory is closed by now.
      .filter((fd) => existsSync(`/proc/self/fd/${fd}`))
      .filter(closesOnExec)
      .map((fd) => readlinkSync(`/proc/self/fd/${fd}`));
  } catch {
    return true;
  }
  return !targets.every((target) => belongsToEventLoop(target, targets));
}

/** Node.js sets this flag on its own descriptors, and on inherited ones with low numbers. */
function closesOnExec(fd: string): boolean {
  const flags = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, "utf8"))?.[1];
  return flags === undefined || (Number.parseInt(flags, 8) & O_CLOEXEC) !== 0;
}

/** An event loop has kernel objects such as epoll, a spare /dev/null, and both ends of some pipes. */
function belongsToEventLoop(target: string, all: readonly string[]): boolean {
  if (target.startsWith("pipe:")) return all.filter((each) => each === target).length === 2;
  return target.startsWith("anon_inode:") || target === "/dev/null";
}
