// The packages that are inside the package `quorate`: their folders, by their names without the scope.
import { lstatSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";

export const parts = {
  proto: "proto",
  sdk: "sdk",
  testing: "sdk/testing",
  server: "server",
  cli: "cli",
  "jepsen-style": "jepsen-style",
};

/** Has programs in a clone find them by `import "quorate"`, too, as they do where it is installed. */
export function linkParts(root) {
  mkdirSync(join(root, "packages"), { recursive: true });
  for (const [name, folder] of Object.entries(parts)) {
    const link = join(root, "packages", name);
    if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink()) continue;
    rmSync(link, { recursive: true, force: true });
    // A junction needs no rights on Windows; elsewhere this is a usual link.
    symlinkSync(join(root, folder), link, "junction");
  }
}
