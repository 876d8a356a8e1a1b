// An edit has one base, one draft and, after a conflict, one current value. A save succeeds only while the
// key is as the base has it, and the base changes only together with a merge. So no save drops a change
// that the user was not shown.
import type { Entry } from "../api/messages.ts";
import { type LineEnding, lineEndingOf, withLineEndings, withLineFeeds } from "./line-endings.ts";
import { merge } from "./merge.ts";
import { bytesOf, type Language, languageOf, textOf } from "./value.ts";

/** An unsaved edit. */
export interface Draft {
  /** The version of the key that `text` derives from. */
  readonly base: Entry;
  /** The editor's text, whose lines end with line feeds. */
  readonly text: string;
  /** The line endings that the user selected; undefined to keep those of the base. */
  readonly ending: LineEnding | undefined;
  readonly language: Language;
  /** Set once a merge has put conflict markers into the text. */
  readonly hadConflicts?: true;
}

/** The value of an entry as text; undefined if it is binary. */
export function textIn({ value }: Entry): string | undefined {
  return textOf(bytesOf(value));
}

/** Begins to edit a value. */
export function newDraft(base: Entry): Draft {
  const text = withLineFeeds(textIn(base) ?? "");
  return { base, text, ending: undefined, language: languageOf(text) };
}

/** The text that saving the draft stores. */
export function savedText({ base, text, ending }: Draft): string {
  const original = textIn(base) ?? "";
  return withLineEndings(text, ending ?? lineEndingOf(original), original);
}

/** A draft that contains another client's change, with markers around the lines that conflict. */
export interface Rebased {
  readonly draft: Draft;
  readonly hasConflicts: boolean;
}

/** Merges the current value into a draft. Returns undefined if the key was deleted, or its value is binary. */
export function rebase(draft: Draft, current: Entry | undefined): Rebased | undefined {
  const theirs = current && textIn(current);
  if (current === undefined || theirs === undefined) return undefined;
  const base = withLineFeeds(textIn(draft.base) ?? "");
  const { text, hasConflicts } = merge(draft.text, base, withLineFeeds(theirs));
  return {
    draft: { ...draft, base: current, text, ...(hasConflicts && { hadConflicts: true }) },
    hasConflicts,
  };
}

/** Whether saving the draft would change its base. */
export function isChanged(draft: Draft): boolean {
  return savedText(draft) !== textIn(draft.base);
}
