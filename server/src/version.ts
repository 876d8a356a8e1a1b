import { readFileSync } from "node:fs";

/** Reads the version of the package's files, which an installation can replace while they run. */
export function installedVersion(): string {
  return (
    JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as { version: string }
  ).version;
}

/** The version of this package. */
export const VERSION: string = installedVersion();
