import * as fc from "fast-check";
import { expect, it } from "vitest";
import { isChanged, newDraft, rebase, savedText, textIn } from "./draft.ts";
import { fieldOf } from "./value.ts";

const entryOf = (text) => ({ path: "/k", value: fieldOf(text) });

const SETTINGS = 6;
/** A text with one section per setting. A setting's value is a number of lines, so edits also add and remove. */
const render = (settings, ending = "\n") =>
  settings
    .map(
      (value, at) =>
        `[${at}]\n${Array.from({ length: value }, (_, line) => `${at}.${line}=${value}\n`).join("")}`,
    )
    .join("")
    .replaceAll("\n", ending);

const setting = { at: fc.nat(SETTINGS - 1), value: fc.nat(3) };
const steps = fc.array(
  fc.oneof(
    fc.record({ kind: fc.constantFrom("type", "other client"), ...setting }),
    fc.record({ kind: fc.constantFrom("notice the conflict", "continue editing") }),
  ),
  { maxLength: 30, size: "max" },
);

it("after any sequence of edits and conflicts, a merge has the last change of each side, or marks both", () => {
  const seen = { merges: 0, conflicts: 0 };
  fc.assert(
    fc.property(steps, fc.constantFrom("\n", "\r\n"), (sequence, ending) => {
      let base = Array(SETTINGS).fill(1);
      let [mine, stored] = [base, base];
      let draft = newDraft(entryOf(render(base, ending)));
      for (const { kind, at, value } of [...sequence, { kind: "continue editing" }]) {
        if (kind === "other client") stored = stored.with(at, value);
        else if (kind === "type") {
          mine = mine.with(at, value);
          draft = { ...draft, text: render(mine) };
        } else {
          const rebased = rebase(draft, entryOf(render(stored, ending)));
          const expected = mine.map((my, each) => (my === base[each] ? stored[each] : my));
          const clashes = stored.filter((their, each) => their !== base[each] && their !== expected[each]);
          expect(rebased.hasConflicts).toBe(clashes.length > 0);
          if (rebased.hasConflicts) {
            const sideOf = (side) =>
              rebased.draft.text.replace(/<+ yours\n(.*?)=+\n(.*?)>+ theirs\n/gs, side);
            const theirs = stored.map((their, each) => (their === base[each] ? mine[each] : their));
            expect([sideOf("$1"), sideOf("$2")]).toEqual([render(expected), render(theirs)]);
          } else expect(savedText(rebased.draft)).toBe(render(expected, ending));
          seen[rebased.hasConflicts ? "conflicts" : "merges"] += 1;
          if (kind === "notice the conflict") continue;
          // The user resolves conflicts in favour of their own lines.
          [base, mine] = [stored, expected];
          draft = { ...rebased.draft, text: render(mine) };
        }
      }
      expect([savedText(draft), textIn(draft.base)]).toEqual([render(mine, ending), render(stored, ending)]);
    }),
    { seed: 1, numRuns: 1_000 },
  );
  expect(Math.min(seen.merges, seen.conflicts)).toBeGreaterThan(100);
});

it("a merge keeps the line endings that the user selected, and otherwise takes the current ones", () => {
  const draft = { ...newDraft(entryOf("a\nb\nc\n")), text: "A\nb\nc\n" };
  const current = entryOf("a\r\nb\r\nC\n");
  expect(savedText(rebase(draft, current).draft)).toBe("A\nb\r\nC\n");
  expect(savedText(rebase({ ...draft, ending: "crlf" }, current).draft)).toBe("A\r\nb\r\nC\r\n");
});

it("an edit that the current value contains is no longer a change", () => {
  const draft = { ...newDraft(entryOf("a\nb\nc")), text: "A\nb\nc" };
  expect([isChanged(draft), isChanged(rebase(draft, entryOf("A\nb\nC")).draft)]).toEqual([true, false]);
});

it("a draft does not adopt a deleted key or a binary value as its base", () => {
  const draft = newDraft(entryOf("a"));
  expect([rebase(draft, undefined), rebase(draft, entryOf("\0"))]).toEqual([undefined, undefined]);
});

it("an untouched draft is unchanged, whatever its line endings", () =>
  fc.assert(
    fc.property(
      fc.string({ unit: fc.constantFrom("a", "\r", "\n") }),
      (text) => !isChanged(newDraft(entryOf(text))),
    ),
    { seed: 1, numRuns: 2_000 },
  ));
