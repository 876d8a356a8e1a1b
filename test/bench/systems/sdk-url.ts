import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

/** Returns the URL of the file that an application loads when it imports the SDK of a built checkout. */
export function sdkUrlOf(checkout: string): string {
  // Releases before 0.7.0 have no bundle for `import`.
  const build = existsSync(resolve(checkout, "sdk/bundle")) ? "bundle" : "dist";
  return pathToFileURL(resolve(checkout, "sdk", build, "index.js")).href;
}
