import { hostname, userInfo } from "node:os";

/**
 * Describes the holder of a lock or permit for `quorate who`: user, host, process, and when it began to wait.
 */
export function ownerNote(): string {
  return `${userName()}@${hostname()} (process ${process.pid}) since ${new Date().toISOString()}`;
}

/** A user may have a UID but no name, as in a container. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? "user");
  }
}
