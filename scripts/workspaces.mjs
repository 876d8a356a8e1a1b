// The packages of this repository, for the scripts that version and release them.
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the manifest and the folder (relative to `root`) of the root package and of every workspace. */
export function readPackages(root) {
  const read = (folder) => ({
    folder,
    manifest: JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")),
  });
  const top = read("");
  return [top, ...top.manifest.workspaces.map(read)];
}
