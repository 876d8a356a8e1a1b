import { constants, statSync } from "node:fs";
import { shellWord } from "#common/shell-word";
import type { Terminal } from "../../terminal.ts";

/**
 * Warns about new keys that are not private. A key keeps the mode of the one that it replaces, on which a
 * program of another user may depend. Its directories do not count, because it is made to be copied.
 */
export function warnIfReadable(keys: readonly string[], terminal: Terminal): void {
  const readable = keys.filter((key) => (statSync(key).mode & constants.S_IROTH) !== 0);
  if (readable.length === 0 || process.platform === "win32") return;
  terminal.error(
    `note: new keys are readable by every user who can enter their folder. Unless that is intended, run \`chmod o= ${readable.map(shellWord).join(" ")}\`, or move them to a file system that has modes`,
  );
}
