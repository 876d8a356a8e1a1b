import { readFileSync } from "node:fs";
import { packageFile } from "./package-files.ts";

/** Reads the version of the package's files, which an installation can replace while they run. */
export function installedVersion(): string {
  const { version }: { version: string } = JSON.parse(readFileSync(packageFile("package.json"), "utf8"));
  return version;
}
