import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { bundleServer, root, withBundleFolder } from "../build/bundle.ts";
import { applyEdits } from "./edits.ts";
import type { Mutation } from "./mutation.ts";
import { mutations } from "./registry.ts";

/** Matches compiler errors about an unknown name, member or export. */
const UNKNOWN_NAME = /^(\S+)\(\d+,\d+\): error TS(?:2304|2305|2339|2551|2552|2663|2724): .*/gm;

/** Mutations that can be applied together, and the files that result. */
interface Batch {
  readonly members: Mutation[];
  readonly files: Map<string, string>;
}

/** Adds a mutation to a batch, unless another mutation in it has changed the text to be replaced. */
function tryToAdd({ members, files }: Batch, mutation: Mutation): boolean {
  const edited = new Map<string, string>();
  for (const file of new Set(mutation.edits.map((edit) => edit.file))) {
    const source = readFileSync(join(root, file), "utf8");
    try {
      edited.set(file, applyEdits(mutation, file, files.get(file) ?? source));
    } catch {
      return false;
    }
  }
  for (const [file, text] of edited) files.set(file, text);
  members.push(mutation);
  return true;
}

function batchesOf(all: readonly Mutation[]): Batch[] {
  const batches: Batch[] = [];
  for (const mutation of all) {
    if (batches.some((batch) => tryToAdd(batch, mutation))) continue;
    const batch: Batch = { members: [], files: new Map() };
    if (!tryToAdd(batch, mutation)) throw new Error(`${mutation.name} does not fit the source`);
    batches.push(batch);
  }
  return batches;
}

/** Whether a mutation adds this member by assigning to it. */
function isAssigned(member: string | undefined, members: readonly Mutation[]): boolean {
  const assignment = new RegExp(`\\.${member} (?:\\?\\?)?= `);
  return members.some(({ edits }) => edits.some(({ replace }) => assignment.test(replace)));
}

/** Compiles the mutated sources in a copy, and returns the errors about unknown names. */
function unknownNames(all: readonly Mutation[]): string[] {
  const copy = mkdtempSync(join(tmpdir(), "quorate-mutated-"));
  onTestFinished(() => rmSync(copy, { recursive: true, force: true }));
  for (const path of ["package.json", "proto/src", "common/src", "server/src", "sdk/src"])
    cpSync(join(root, path), join(copy, path), { recursive: true });
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"));
  return batchesOf(all).flatMap(({ members, files }) => {
    for (const [file, text] of files) writeFileSync(join(copy, file), text);
    const project = { extends: join(root, "tsconfig.json"), include: [], files: [...files.keys()] };
    writeFileSync(join(copy, "tsconfig.json"), JSON.stringify(project));
    const tsc = join(root, "node_modules/typescript/bin/tsc");
    const { stdout } = spawnSync(process.execPath, [tsc, "--pretty", "false"], {
      cwd: copy,
      encoding: "utf8",
    });
    for (const file of files.keys()) cpSync(join(root, file), join(copy, file));
    return (
      [...stdout.matchAll(UNKNOWN_NAME)]
        // A condition that a mutation makes constant narrows types to `never`, which is harmless.
        .filter(([error]) => !error.endsWith("on type 'never'."))
        .filter(([error]) => !isAssigned(/Property '(\w+)'/.exec(error)?.[1], members))
        .map(([error, file]) => {
          const suspects = members.filter(({ edits }) => edits.some((edit) => edit.file === file));
          return `${error} (${suspects.map(({ name }) => name).join(", ")})`;
        })
    );
  });
}

// Bundling does not check types. A mutation with an unknown name tests a crash instead of its bug.
it("no mutation uses a name that does not exist", () => {
  const [sample] = mutations;
  const edit = {
    file: "server/src/bounds.ts",
    find: "export const bounds",
    replace: "typo();\nexport const bounds",
  };
  const planted = sample === undefined ? [] : [{ ...sample, name: "planted", edits: [edit] }];
  expect(unknownNames([...mutations, ...planted])).toEqual([expect.stringMatching(/'typo'.*planted/)]);
});

// Only the nightly tests run such a server.
it("a real server can be bundled with a mutation", () =>
  withBundleFolder(async (folder) => {
    const edits = [
      { file: "server/src/bounds.ts", find: "export const bounds", replace: "export let bounds" },
    ];
    expect(existsSync(await bundleServer(folder, { name: "sample", edits }))).toBe(true);
  }));
