import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import type * as Repair from "#server/repair";
import { CommandFailure } from "./errors/command-failure.ts";
import { exitCode } from "./errors/exit-code.ts";

/**
 * Path of the server's entry point, to start it as a separate process. `memory` is a server that keeps its
 * data in memory only, and so needs no native code.
 *
 * @throws CommandFailure (usage) that says how to install it: clients of a cluster do not need the server.
 */
export function serverMainPath(program: "main" | "memory" = "main"): string {
  return pathOf(program);
}

/**
 * Loads the code that reads and repairs data directories. It is part of the server, which owns their format.
 *
 * @throws CommandFailure (usage) when the server is not installed.
 */
export async function loadRepair(): Promise<typeof Repair> {
  return await import(pathToFileURL(pathOf("repair")).href);
}

function pathOf(door: "main" | "memory" | "repair"): string {
  // In the `quorate` package, the server's directory is next to the CLI's and cannot be resolved by package
  // name.
  const beside = fileURLToPath(new URL(`../../server/bundle/${door}.js`, import.meta.url));
  if (existsSync(beside)) return beside;
  try {
    return createRequire(import.meta.url).resolve(`@quorate/server/${door}`);
  } catch (error) {
    throw new CommandFailure(
      exitCode.usage,
      "the server is not installed: install the package quorate, or install @quorate/server next to @quorate/cli",
      { cause: error },
    );
  }
}
