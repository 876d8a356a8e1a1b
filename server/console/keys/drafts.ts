import { useEffect, useState } from "preact/hooks";
import type { Draft } from "./draft.ts";

const drafts = new Map<string, Draft>();
const listeners = new Set<() => void>();

/** Returns the draft for a key, or undefined if there is none. */
export function draftOf(path: string): Draft | undefined {
  return drafts.get(path);
}

/**
 * Stores or discards a draft. Drafts survive navigation, and the browser prompts before closing a page that
 * has any.
 */
export function keepDraft(path: string, draft: Draft | undefined): void {
  const before = drafts.size;
  if (draft === undefined) drafts.delete(path);
  else drafts.set(path, draft);
  if (drafts.size === before) return;
  if (drafts.size === 0) removeEventListener("beforeunload", confirmUnload);
  else addEventListener("beforeunload", confirmUnload);
  for (const notify of listeners) notify();
}

export function hasDrafts(): boolean {
  return drafts.size > 0;
}

/** Discards all drafts when the user changes. */
export function forgetDrafts(): void {
  for (const path of [...drafts.keys()]) keepDraft(path, undefined);
}

/** Returns the paths of all drafts. */
export function useDrafts(): readonly string[] {
  const [paths, setPaths] = useState(() => [...drafts.keys()]);
  useEffect(() => {
    const look = (): void => setPaths([...drafts.keys()]);
    listeners.add(look);
    look();
    return () => void listeners.delete(look);
  }, []);
  return paths;
}

function confirmUnload(event: BeforeUnloadEvent): void {
  event.preventDefault();
}
