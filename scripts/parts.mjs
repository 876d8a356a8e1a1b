// The directories of the packages included in `quorate`, keyed by unscoped package name.
import { existsSync, mkdirSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";

export const parts = {
  proto: "proto",
  sdk: "sdk",
  testing: "sdk/testing",
  server: "server",
  cli: "cli",
  "jepsen-style": "jepsen-style",
};

/** Links the packages, so that `import "quorate"` works in a clone as it does when installed. */
export function linkParts(root) {
  mkdirSync(join(root, "packages"), { recursive: true });
  for (const [name, folder] of Object.entries(parts)) {
    const link = join(root, "packages", name);
    // The links are absolute, so those of a clone that was moved or copied lead to its old place.
    if (leadsTo(link, join(root, folder))) continue;
    rmSync(link, { recursive: true, force: true });
    // A junction needs no privileges on Windows; elsewhere this creates an ordinary symlink.
    symlinkSync(join(root, folder), link, "junction");
  }
}

/** Whether `link` exists and resolves to `target`. */
export function leadsTo(link, target) {
  return existsSync(link) && realpathSync(link) === realpathSync(target);
}
