import { installedVersion } from "#common/installed-version";
import { CopyUnavailable } from "../errors.ts";
import { isMissingPath } from "../file-presence.ts";

/**
 * Checks that the installed program is the one that this process runs, which is `running`.
 * A thread is loaded from the installed files. One of another version could
 * load a second copy of SQLite, which sees none of the first one's locks and deletes its write-ahead log.
 * @throws CopyUnavailable if another version was installed since the process started.
 */
export function requireSameVersion(running: string): void {
  let installed = "";
  try {
    installed = installedVersion();
  } catch (error) {
    if (!isMissingPath(error)) throw error;
  }
  if (installed === running) return;
  const happened =
    installed === "" ? "Quorate was uninstalled or moved" : `Quorate ${installed} was installed`;
  throw new CopyUnavailable(
    `${happened} while this node was running, so it cannot send or receive a snapshot: restart the node. \`quorate backup create\` still works`,
  );
}
