import { createRequire } from "node:module";
import { programFile } from "#common/package-files";
import type * as Repair from "#server/repair";

/** Loads the code that reads and repairs data directories. It is part of the server, which owns their format. */
export function loadRepair(): typeof Repair {
  return createRequire(import.meta.url)(programFile("server/repair"));
}
