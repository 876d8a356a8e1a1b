import { execFile } from "node:child_process";
import { lstatSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Runtime } from "./runtimes.ts";

const run = promisify(execFile);

/** The cost of an installation in an empty folder. */
export interface Installation {
  readonly folder: string;
  /** Wall-clock time, which depends on the network and on machine load. */
  readonly seconds: number;
  /** CPU time. */
  readonly processorSeconds: number;
  readonly megabytes: number;
}

/** Runs the shell commands of an installation in an empty project. They get `args` as `"$@"`. */
export async function install(
  { env }: Runtime,
  folder: string,
  commands: string,
  args: readonly string[],
): Promise<Installation> {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), '{ "private": true }');
  const started = performance.now();
  const script = `{\n${commands}\n} >&2; times`;
  const { stdout } = await run("sh", ["-ec", script, "sh", ...args], {
    cwd: folder,
    env: { ...env, npm_config_audit: "false", npm_config_fund: "false" },
  });
  return {
    folder,
    seconds: (performance.now() - started) / 1000,
    processorSeconds: secondsIn(stdout),
    megabytes: bytesIn(folder) / 1_000_000,
  };
}

/** Parses the child CPU time from the output of the shell's `times`: its last line, such as `1m2.5s 0m0.3s`. */
function secondsIn(times: string): number {
  const line = times.trim().split("\n").at(-1) ?? "";
  return line
    .matchAll(/(\d+)m([\d.]+)s/g)
    .reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
}

function bytesIn(folder: string): number {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((file) => file.isFile())
    .reduce((bytes, file) => bytes + lstatSync(join(file.parentPath, file.name)).size, 0);
}
