import { existsSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { removeIfPossible } from "./durable-file.ts";
import { replaceAdvice } from "./identity/member-advice.ts";
import { findOsError, type OsError, type OsErrorKind } from "./os-error.ts";

/** Size of the probe write used to diagnose a failed write: one SQLite page. */
const PROBE_BYTES = 8_192;

/**
 * An operating system error on the data directory. The data is intact, and the node can be restarted once the
 * cause is fixed.
 */
export class SystemFailure extends Error {
  override readonly name = "SystemFailure";
  readonly kind: OsErrorKind;

  private constructor(kind: OsErrorKind, message: string, cause: Error) {
    super(message, { cause });
    this.kind = kind;
  }

  /**
   * Wraps the underlying operating system error with a message that names the directory, its member and a
   * remedy; undefined if there is no such error.
   */
  static from(error: unknown, directory: string, member: string): SystemFailure | undefined {
    if (error instanceof SystemFailure) return error;
    const found = findOsError(error);
    if (found === undefined) return undefined;
    const { kind, cause } = mayHideCause(found.kind) ? (tryToWrite(directory) ?? found) : found;
    const { happened, remedy } = explain(kind, directory, pathOf(cause) ?? directory);
    const message = `${directory}, the data directory of member "${member}": ${happened} (${messageOf(cause)}). It is not damaged: ${remedy}, then start the node on it again`;
    return new SystemFailure(kind, message, cause);
  }
}

/**
 * Whether SQLite's error may hide the real cause: it identifies a full disk, but not an exceeded quota or
 * process limit.
 */
function mayHideCause(kind: OsErrorKind): boolean {
  return kind === "device" || kind === "unopened";
}

/**
 * Writes and removes a small probe file in the data directory. If that also fails, its error reveals the
 * cause.
 */
function tryToWrite(directory: string): OsError | undefined {
  const file = join(directory, "writable");
  try {
    writeFileSync(file, Buffer.alloc(PROBE_BYTES), { mode: 0o600, flush: true });
  } catch (error) {
    return findOsError(error);
  } finally {
    removeIfPossible(file);
  }
  return undefined;
}

/**
 * Returns an error's message with its code. Node.js messages already start with the code, but SQLite's do
 * not.
 */
function messageOf(cause: Error): string {
  const code = "code" in cause ? String(cause.code) : "";
  return cause.message.includes(code) ? cause.message : `${code}: ${cause.message}`;
}

/** Returns the path from a Node.js file system error. */
function pathOf(cause: Error): string | undefined {
  return "path" in cause && typeof cause.path === "string" ? cause.path : undefined;
}

function explain(
  kind: OsErrorKind,
  directory: string,
  path: string,
): { readonly happened: string; readonly remedy: string } {
  switch (kind) {
    case "full":
      return {
        happened: "its disk is full",
        remedy: `free some space (\`df -h ${directory}\` shows the usage)`,
      };
    case "quota":
      return {
        happened: "this user's disk quota is exceeded",
        remedy: "free some space, or raise the quota (`quota -s` shows it)",
      };
    case "permission": {
      const { owner, self } = users(path);
      const barrier = barrierTo(directory);
      if (barrier !== undefined) {
        return {
          happened: `this process (user ${self}) has no permission to enter ${barrier}`,
          remedy: `grant that user access (\`chmod o+x ${barrier}\`), or use a directory elsewhere`,
        };
      }
      if (!existsSync(directory)) {
        return {
          happened: `it does not exist, and this process (user ${self}) has no permission to create it`,
          remedy: `create it with that user as the owner (\`install -d -o ${self} ${directory}\` as root)`,
        };
      }
      return {
        happened: `this process (user ${self}) has no permission to use ${owner === undefined ? "it" : `files owned by user ${owner}`}`,
        remedy: `run the server as its owner, or change the owner (\`chown -R ${self} ${directory}\`)`,
      };
    }
    case "readOnly":
      return {
        happened: "its file system is mounted read-only, or it contains read-only files",
        remedy: `make it writable (\`findmnt -T ${directory}\` shows the mount; \`dmesg\` shows any disk errors)`,
      };
    case "openFiles":
      return {
        happened: "this process or the machine has reached its open file limit",
        remedy: "raise the limit (`ulimit -n 65536`, or LimitNOFILE= of its systemd unit)",
      };
    case "fileSize":
      return {
        happened: "a file in it has reached the file size limit",
        remedy: "raise the limit (`ulimit -f unlimited`), or use a file system that supports larger files",
      };
    case "locked":
      return {
        happened: "another process has it locked, or its file system does not support locks",
        remedy: `stop that process (\`fuser -v ${directory}/*\` shows it), and use a local disk`,
      };
    case "unopened":
      return {
        happened: "a file in it cannot be opened",
        remedy: `check that this user can read and write it (\`ls -la ${directory}\`), and that the open file limit is high enough (\`ulimit -n\`)`,
      };
    case "gone":
      return {
        happened: "its disk or file server is unavailable",
        remedy: `mount it again (\`findmnt -T ${directory}\`)`,
      };
    case "memory":
      return { happened: "there is not enough memory to use it", remedy: "give the process more memory" };
    case "temporary":
      return {
        happened: "this process has no writable directory for temporary files",
        remedy: "set SQLITE_TMPDIR to a writable directory",
      };
    case "device":
      return {
        happened: "its disk reports an error",
        remedy: `check the kernel log (\`dmesg\`) and repair the disk; if the disk cannot be repaired, ${replaceAdvice()}`,
      };
  }
}

/**
 * Returns the ancestor directory that this process lacks permission to enter. Returns undefined if the path
 * is accessible or known not to exist.
 */
function barrierTo(path: string): string | undefined {
  const above = dirname(path);
  if (above === path) return undefined;
  const higher = barrierTo(above);
  if (higher !== undefined) return higher;
  try {
    statSync(path, { throwIfNoEntry: false });
    return undefined;
  } catch (error) {
    return findOsError(error)?.kind === "permission" ? above : undefined;
  }
}

/** Returns the user IDs of this process and, if available, of the path's owner. */
function users(path: string): { readonly owner: number | undefined; readonly self: number } {
  const self = process.geteuid?.() ?? 0;
  try {
    return { owner: statSync(path).uid, self };
  } catch {
    return { owner: undefined, self };
  }
}
