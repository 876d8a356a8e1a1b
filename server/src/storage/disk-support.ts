import { canSyncDirectories } from "./durable-file.ts";
import { UnsupportedPlatform } from "./errors.ts";
import { sqliteDriver } from "./sqlite-driver.ts";

/**
 * Checks that this machine can write a data directory. Call it before creating any file.
 * @throws UnsupportedPlatform on Windows; SqliteMissing
 */
export function requireDiskSupport(): void {
  if (!canSyncDirectories) {
    throw new UnsupportedPlatform(
      "a data directory cannot be written on Windows, where Node.js cannot sync a directory, so a power cut could lose acknowledged writes. Use WSL or a container, or try `quorate dev --memory`",
    );
  }
  sqliteDriver();
}
