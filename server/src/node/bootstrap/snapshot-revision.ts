import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseObject } from "#common/json";
import { type DataDirectory, RECOVERY_FILE } from "../../storage/data-directory.ts";

/** The revision of the snapshot from which a directory was restored; 0 if it was not, or does not tell. */
export function snapshotRevisionOf({ path }: DataDirectory): number {
  try {
    const { revision } = parseObject(readFileSync(join(path, RECOVERY_FILE), "utf8"));
    return typeof revision === "number" ? revision : 0;
  } catch {
    return 0;
  }
}
