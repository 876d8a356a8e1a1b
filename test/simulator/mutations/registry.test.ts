import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { applyEdits, root } from "../build/bundle.js";
import { findMutation, mutations } from "./registry.js";

describe("the registry of mutations", () => {
  it("has a name for each, once", () => {
    const names = mutations.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    expect(names.length).toBeGreaterThanOrEqual(55);
    expect(() => findMutation("no-such-mutation")).toThrow("no mutation");
  });

  it.each(mutations.map((mutation) => [mutation.name, mutation] as const))(
    "%s fits the source",
    (_, mutation) => {
      for (const file of new Set(mutation.edits.map((edit) => edit.file))) {
        const source = readFileSync(join(root, file), "utf8");
        expect(applyEdits(mutation, file, source)).not.toBe(source);
      }
    },
  );

  // Mutated sources are not type-checked: with a member that does not exist, a mutation may do nothing.
  it("names no member that the mutated file lacks, or has only as a private one", () => {
    const unknown = mutations.flatMap((mutation) =>
      mutation.edits.flatMap(({ file, replace }) => {
        const source = readFileSync(join(root, file), "utf8");
        const added = mutation.edits.map((edit) => edit.replace).join("\n");
        const isKnown = (name: string): boolean =>
          new RegExp(`this\\.${name}\\b|^  (?:get |readonly |\\*)?${name}\\b`, "m").test(source) ||
          new RegExp(`this\\.${name} (?:\\?\\?)?= |^ *${name}\\b`, "m").test(added);
        const names = [...replace.matchAll(/\bthis\.(#?\w+)/g)].map(([, name = ""]) => name);
        return names.filter((name) => !isKnown(name)).map((name) => `${mutation.name}: ${name}`);
      }),
    );
    expect(unknown).toEqual([]);
  });
});
