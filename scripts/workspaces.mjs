// The packages of this repository, for the scripts that version and release them.
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The root package and every workspace, each with its folder relative to `root` and its manifest. */
export function readPackages(root) {
  const read = (folder) => ({
    folder,
    manifest: JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")),
  });
  const top = read("");
  return [top, ...top.manifest.workspaces.map(read)];
}
