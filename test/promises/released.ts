import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../cli/cli-run.ts";

const folder = join(root, "test", "promises", "released");

/** A released version, whose stored data must remain readable. */
export interface Released {
  /** Its commit or tag. */
  readonly version: string;
  /** The version's folder under `test/promises/released`. */
  readonly folder: string;
}

/** An incompatibility between the current code and a released version. */
export interface Broken {
  /** A one-line description of what no longer works. */
  readonly what: string;
  /** Where the released behaviour is recorded. */
  readonly promised: string;
}

/** One line per incompatibility, even if it affects several versions. */
export function linesOf(broken: readonly Broken[]): string[] {
  const places = new Map<string, Set<string>>();
  for (const { what, promised } of broken) places.set(what, (places.get(what) ?? new Set()).add(promised));
  return [...places].map(([what, promised]) => `${what} (promised in ${[...promised].join(", ")})`);
}

/** The repository-relative path of a version's recorded file. */
export function placeOf(version: string, file: string): string {
  return `test/promises/released/${version}/${file}`;
}

export function releasedVersions(): Released[] {
  return readdirSync(folder).map((version) => ({ version, folder: join(folder, version) }));
}

/**
 * Returns the release whose programs must keep working: the first in the changelog's table that has a commit or
 * tag. A shallow clone has no history to ask.
 */
export function previousRelease(): Released & { readonly number: string } {
  const [, table = ""] = readFileSync(join(root, "CHANGELOG.md"), "utf8").split("\n## Releases\n");
  const [, number, version] = /^\| (\S+) \| `(\S+)` \|/m.exec(table) ?? [];
  if (number === undefined || version === undefined) throw new Error("CHANGELOG.md lists no release");
  return { number, version, folder: join(folder, version) };
}

export function pack(folder: string, archive: string): void {
  execFileSync("tar", ["-czf", archive, "-C", folder, "."]);
}

/** Unpacks an archive into a new folder. */
export function unpack(archive: string, into: string): void {
  mkdirSync(into, { recursive: true });
  execFileSync("tar", ["-xzf", archive, "-C", into]);
}
