import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

/**
 * Returns Debian's PostgreSQL binary directory, which is not on PATH, or undefined if PostgreSQL is not
 * installed.
 */
export function postgresPrograms(): string | undefined {
  const versions = "/usr/lib/postgresql";
  const [newest] = existsSync(versions) ? readdirSync(versions).sort((a, b) => Number(b) - Number(a)) : [];
  return newest === undefined ? undefined : join(versions, newest, "bin");
}
