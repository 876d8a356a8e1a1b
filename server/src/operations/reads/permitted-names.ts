import { bounds } from "../../bounds.ts";
import type { Auth, Entry, Range } from "../../state-machine/index.ts";
import { errorOf } from "../errors.ts";
import type { StateView } from "../state-reader.ts";

/** A page of keys without their values. */
export interface PermittedNames {
  readonly entries: readonly Entry[];
  readonly more: boolean;
  /** Whether the user may list only a part of the range. */
  readonly isPartial: boolean;
}

/**
 * Reads the first keys of a range that a user may list. The parts that are left out follow
 * from the rules alone, so the page reveals nothing about them.
 */
export function permittedNames(view: StateView, auth: Auth, user: string, range: Range): PermittedNames {
  const whole = { key: range.key, end: range.end ?? "" };
  const parts = auth.isOn ? (auth.person(user)?.allowedParts("list", whole) ?? []) : [whole];
  const isPartial = parts[0]?.key !== whole.key || parts[0].end !== whole.end;
  const entries: Entry[] = [];
  let bytesMax = bounds.responseBytesMax;
  for (const part of parts) {
    const left = range.limit - entries.length;
    const page = { limit: Math.max(1, left), bytesMax, keysOnly: true, uncounted: true } as const;
    const found = view.read({ ...range, ...part, ...page });
    if (found.kind === "error") throw errorOf(found);
    if (found.entries.length > 0 && (left === 0 || bytesMax <= 0)) return { entries, more: true, isPartial };
    for (const { key, entry } of found.entries) {
      if (entry !== undefined) entries.push(entry);
      bytesMax -= key.length;
    }
    if (found.more) return { entries, more: true, isPartial };
  }
  return { entries, more: false, isPartial };
}
