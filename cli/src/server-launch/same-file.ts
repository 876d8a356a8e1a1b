import { existsSync, realpathSync } from "node:fs";

/** Whether both paths lead to one existing file, perhaps through symbolic links. */
export function isSameFile(one: string | undefined, other: string | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  return existsSync(one) && existsSync(other) && realpathSync(one) === realpathSync(other);
}
