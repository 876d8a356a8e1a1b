import { existsSync } from "node:fs";
import { join } from "node:path";
import { CONFIGURATION_FILE, DATA_FOLDER } from "../init/layout.ts";

/** Returns the data directory inside a node's folder from `quorate init`, and any other path unchanged. */
export function dataDirectoryAt(path: string): string {
  const has = (name: string): boolean => existsSync(join(path, name));
  const isNodeFolder = has(CONFIGURATION_FILE) && has(DATA_FOLDER) && !has("identity.json");
  return isNodeFolder ? join(path, DATA_FOLDER) : path;
}
