import { expect, it } from "vitest";
import { applyEdits } from "./edits.ts";

const edit = {
  file: "a.ts",
  find: "if (this.#ofLeases) send(to, ofLeases);",
  replace: "send(to, !this.#ofLeases);",
};
const mutated = (source: string) => applyEdits({ name: "bug", edits: [edit] }, "a.ts", source);

it.each([
  [
    "is unchanged",
    "a(); if (this.#ofLeases) send(to, ofLeases); b();",
    "a(); send(to, !this.#ofLeases); b();",
  ],
  [
    "was formatted again",
    "if (this.#ofLeases)\n  send(\n    to,\n    ofLeases,\n  );",
    "send(to, !this.#ofLeases);",
  ],
])("edits code that %s", (_, source, expected) => {
  expect(mutated(source)).toBe(expected);
});

it.each([
  ["uses another name", "if (this.#ofLeases) drop(to, ofLeases);", 0],
  ["has another structure", "if (!this.#ofLeases) send(to, ofLeases);", 0],
  ["fits twice", `${edit.find} ${edit.find}`, 2],
])("rejects code that %s", (_, source, places) => {
  expect(() => mutated(source)).toThrow(`mutation bug: the text to replace occurs ${places} times in a.ts`);
});
