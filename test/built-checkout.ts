// Finds what a built checkout ships. Its manifest says where, so this also works for the previous release.
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

const manifestOf = (checkout: string) => JSON.parse(readFileSync(resolve(checkout, "package.json"), "utf8"));

/** Returns the path of a command's bundle. */
export function commandOf(checkout: string, name: "quorate" | "quorate-server" | "quorate-jepsen"): string {
  return resolve(checkout, manifestOf(checkout).bin[name]);
}

/** Returns the URL of the file that an application loads when it imports the SDK. */
export function sdkUrlOf(checkout: string): string {
  const entry = manifestOf(checkout).exports["."];
  return pathToFileURL(resolve(checkout, entry.default ?? entry)).href;
}
