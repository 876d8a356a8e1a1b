import { readdirSync } from "node:fs";
import { join } from "node:path";
import { ROOT_TOKEN_FILE } from "./layout.ts";

/** Returns the paths of the private keys and of root's token in a folder from `quorate init`. */
export function secretsIn(folder: string): string[] {
  return entriesOf(folder).filter(
    (file) => /(?:\.key|-key\.pem)$/.test(file) || file.endsWith(ROOT_TOKEN_FILE),
  );
}

/** Returns the paths of a folder's entries; none if it cannot be listed. */
export function entriesOf(folder: string): string[] {
  try {
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return [];
  }
}
