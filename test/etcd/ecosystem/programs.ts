import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import { postgresPrograms } from "../../gate/postgres-programs.ts";

/** A program that a trial requires, and how to install it. */
export interface Needed {
  readonly program: string;
  readonly from: string;
}

/** Returns instructions for installing a conda-forge package without modifying the system. */
export const condaForge = (name: string): string =>
  `micromamba create -p ~/programs -c conda-forge ${name}, then put ~/programs/bin on PATH`;

/** @throws Error that names each program missing on this machine, and how to get it. */
export function demand(needed: readonly Needed[]): void {
  const missing = needed.filter(({ program }) => !isInstalled(program));
  if (missing.length === 0) return;
  const lines = missing.map(({ program, from }) => `  ${program}: ${from}`);
  throw new Error(`These programs are not on PATH:\n${lines.join("\n")}`);
}

export function isInstalled(program: string): boolean {
  const dirs = [...(process.env.PATH ?? "").split(delimiter), postgresPrograms() ?? ""];
  return dirs.some((dir) => {
    try {
      accessSync(join(dir, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}
