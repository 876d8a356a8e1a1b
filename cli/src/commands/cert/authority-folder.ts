import { existsSync } from "node:fs";
import type { Options } from "../../arguments/option.ts";
import type { Terminal } from "../../terminal.ts";
import { adminFolderInUse } from "../init/admin-in-use.ts";
import { certificateOptions } from "./files.ts";

const { default: USUAL_FOLDER, ...dir } = certificateOptions.dir;

/** The option of the commands that use existing CAs. */
export const authorityFolderOption = {
  dir: { ...dir, usual: `${USUAL_FOLDER} if it exists, or else your context's folder from \`quorate init\`` },
} as const satisfies Options;

/** Returns the folder of the CAs, given the value of that option. */
export function authorityFolder(given: string | undefined, { env }: Terminal): string {
  return given ?? (existsSync(USUAL_FOLDER) ? undefined : adminFolderInUse(env)) ?? USUAL_FOLDER;
}
