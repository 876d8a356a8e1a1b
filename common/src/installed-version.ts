import { readFileSync } from "node:fs";

/** Each folder of bundles has a manifest of its own, since the SDK's is also shipped alone. */
const MANIFEST = import.meta.url.endsWith(".ts") ? "../../package.json" : "./package.json";

/** Reads the version of the package's files, which an installation can replace while they run. */
export function installedVersion(): string {
  const { version }: { version: string } = JSON.parse(
    readFileSync(new URL(MANIFEST, import.meta.url), "utf8"),
  );
  return version;
}
