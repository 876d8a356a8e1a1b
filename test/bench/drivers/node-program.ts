import { fileURLToPath } from "node:url";
import type { Way } from "./driver.ts";

const PROGRAM = fileURLToPath(new URL("../load/program.ts", import.meta.url));

/** Client label for the cases that measure only server performance. */
export const BARE_CLIENT = "bare HTTP/2, responses not decoded";

/** Generates load with a Node.js process that runs a scenario from `load/`. */
export function nodeProgram(system: "quorate" | "etcd", scenario: string, client: string): Way {
  return {
    client,
    command: (assignment) => [process.execPath, PROGRAM, system, scenario, JSON.stringify(assignment)],
  };
}
