// Finds the files of the package `quorate`. This module is two folders below the package's root, both as a
// source and in every bundle.
import { fileURLToPath } from "node:url";

/** The files that are started as a process or a thread, or loaded on demand: their names in `dist`, and their sources. */
export const programs = {
  "cli/main": "cli/src/main.ts",
  "cli/guardian-process": "cli/src/commands/lock/guardian-process.ts",
  "server/main": "server/src/main.ts",
  "server/memory": "server/src/memory-main.ts",
  "server/repair": "server/src/repair/index.ts",
  "server/state-worker": "server/src/storage/state/state-worker.ts",
  "server/config-check-worker": "server/src/api/console/config-check-worker.ts",
  "server/follow-parent": "common/src/launcher/follow-parent.cjs",
  "checker/main": "jepsen-style/src/main.ts",
  "checker/check-worker": "jepsen-style/src/checks/check-worker.ts",
  "checker/clients-main": "jepsen-style/src/clients/clients-main.ts",
  "checker/write-recorder": "jepsen-style/src/cluster/write-recorder.ts",
} as const;

/** Returns the absolute path of a file, given its path in the package. */
export function packageFile(path: string): string {
  return fileURLToPath(new URL(`../../${path}`, import.meta.url));
}

/** Returns the path of a program's source if the caller runs from the sources, and otherwise of its bundle. */
export function programFile(name: keyof typeof programs): string {
  return packageFile(import.meta.url.endsWith(".ts") ? programs[name] : `dist/${name}.js`);
}
