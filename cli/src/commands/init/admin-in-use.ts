import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { contextsPath } from "../../arguments/contexts.ts";
import type { Terminal } from "../../terminal.ts";
import { PLAN_FILE } from "./layout.ts";

/** Returns the administrator's folder from `quorate init`, if the contexts in use are in one. */
export function adminFolderInUse(env: Terminal["env"]): string | undefined {
  const path = contextsPath(env);
  return path !== undefined && existsSync(join(dirname(path), PLAN_FILE)) ? dirname(path) : undefined;
}
