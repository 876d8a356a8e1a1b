import type { KeyRange } from "../command.ts";
import { type Key, subtreeEnd, subtreeStart } from "../keys/key.ts";
import { OrderedKeys } from "../keys/ordered-keys.ts";
import type { Rule } from "./auth-records.ts";

/** What an operation touches: a key or, with `recursive`, the key and everything below it. */
export interface Scope {
  readonly key: Key;
  readonly recursive: boolean;
  /** Restricts the subtree to the range from `key` up to but not including `end`. */
  readonly part?: KeyRange & { readonly end: Key };
  /**
   * The exact key range, if the fields above cover more than the operation touches. An `end` of "" means no
   * upper bound. Only `RangeIndex` uses this.
   */
  readonly range?: KeyRange & { readonly end: Key };
}

const SLASH = 0x2f;

/**
 * A user's rules for one right, indexed by key; used when no rule is a range. Every operation and each of
 * thousands of watches is checked, so a check reads only the rules of the key and its ancestors.
 */
export class RuleIndex {
  readonly #rules = new Map<Key, Rule[]>();
  /** The keys of the deny rules. */
  readonly #denied = new OrderedKeys();
  /**
   * Length of the longest key in any rule. It bounds the ancestor lookups, since a client's key can be far
   * longer and consist entirely of slashes.
   */
  #lengthMax = 0;

  constructor(rules: readonly Rule[]) {
    for (const rule of rules) {
      const known = this.#rules.get(rule.key);
      if (known === undefined) this.#rules.set(rule.key, [rule]);
      else known.push(rule);
      if (rule.deny) this.#denied.add(rule.key);
      this.#lengthMax = Math.max(this.#lengthMax, rule.key.length);
    }
  }

  /** Whether a rule allows the whole scope, and none denies any part of it. */
  allows({ key, recursive, part }: Scope): boolean {
    if (recursive && (part === undefined ? this.#deniesBelow(key) : this.#deniesIn(part, key))) return false;
    let allowed = false;
    const longest = key.length <= this.#lengthMax ? key.length : key.lastIndexOf("/", this.#lengthMax);
    for (let end = longest; end >= 0; end = end === 0 ? -1 : key.lastIndexOf("/", end - 1)) {
      const isSame = end === key.length && part === undefined;
      for (const rule of this.#rules.get(key.slice(0, end)) ?? []) {
        // A rule on an ancestor applies only if it is recursive.
        if (!isSame && !rule.recursive) continue;
        if (rule.deny) return false;
        allowed ||= rule.recursive || !recursive;
      }
    }
    return allowed;
  }

  #deniesBelow(key: Key): boolean {
    const first = this.#denied.ceiling(subtreeStart(key));
    return first !== undefined && first < subtreeEnd(key);
  }

  /** Whether a deny rule for a key below `directory` overlaps the given range. */
  #deniesIn({ key, end }: NonNullable<Scope["part"]>, directory: Key): boolean {
    const first = this.#denied.ceiling(key);
    if (first !== undefined && first < end) return true;
    // The subtree of an earlier key can overlap the range only if that key is a prefix of the range's start.
    for (let at = directory.length + 1; at < Math.min(key.length, this.#lengthMax + 1); at += 1) {
      if (key.charCodeAt(at) > SLASH) continue;
      const earlier = key.slice(0, at);
      const denies = this.#rules.get(earlier)?.some((rule) => rule.deny && rule.recursive) === true;
      if (denies && subtreeStart(earlier) < end) return true;
    }
    return false;
  }
}
