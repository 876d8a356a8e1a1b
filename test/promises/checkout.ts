import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type * as Sdk from "#sdk";
import { commandOf, sdkUrlOf } from "../built-checkout.ts";
import { root } from "../cli/cli-run.ts";
import { unpack } from "./released.ts";

const git = (...args: string[]): string => execFileSync("git", args, { cwd: root, encoding: "utf8" });

/** Returns the path of a built checkout's server program. */
export function serverOf(checkout: string): string {
  return commandOf(checkout, "quorate-server");
}

/** Loads a built checkout's SDK. */
export function sdkOf(checkout: string): Promise<typeof Sdk> {
  return import(sdkUrlOf(checkout));
}

/**
 * Returns the path of a built checkout. A commit or tag is built in a temporary folder, which is removed on
 * exit.
 */
export function checkoutOf(version: string): string {
  if (existsSync(join(version, "package.json"))) return resolve(version);
  const folder = mkdtempSync(join(tmpdir(), "quorate-release-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  console.error(`building ${version}…`);
  const archive = join(folder, "source.tar.gz");
  git("archive", "--output", archive, version);
  unpack(archive, folder);
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd: folder, stdio: ["ignore", 2, 2] });
  run("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
  run(process.execPath, "scripts/prepare.mjs");
  return folder;
}
