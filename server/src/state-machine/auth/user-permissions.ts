import { type Key, subtreeEnd, subtreeStart } from "../keys/key.ts";
import type { OrderedKeys } from "../keys/ordered-keys.ts";
import type { Right, RoleRecord, Rule } from "./auth-records.ts";
import {
  type BoundedRange,
  type Interval,
  intervalsOfRule,
  intervalsOfScope,
  RangeIndex,
} from "./range-index.ts";
import { RuleIndex, type Scope } from "./rule-index.ts";

const SLASH = 0x2f;

/** A user's effective permissions, combined from all of the user's roles. */
export class UserPermissions {
  readonly name: string;
  readonly isAdministrator: boolean;
  /** The user's request rate limit; undefined if the node's default applies. */
  readonly requestsPerSecondMax: number | undefined;
  readonly #rules: readonly Rule[];
  /**
   * Whether any rule is a range. Adjacent rules are merged only in that case, because older versions apply
   * the same log without merging.
   */
  readonly #hasRanges: boolean;
  /** A lazily built index of the rules for each permission. */
  readonly #byPath = new Map<Right, RuleIndex>();
  readonly #byRange = new Map<Right, RangeIndex>();

  constructor(name: string, roles: readonly RoleRecord[], requestsPerSecondMax?: number) {
    this.name = name;
    this.requestsPerSecondMax = requestsPerSecondMax;
    this.isAdministrator = roles.some(({ administrator }) => administrator);
    this.#rules = roles.flatMap(({ rules }) => rules.map((rule) => ruleOf(rule, name)));
    this.#hasRanges = this.#rules.some(({ end }) => end !== undefined);
  }

  /** The outermost subtrees that rules let this user list, and the single keys outside of them, in order. */
  get listed(): { readonly subtrees: Key[]; readonly keys: Key[] } {
    const rules = this.#rulesAbout("list").flatMap((rule) => (rule.deny ? [] : asPathRule(rule)));
    const named = (recursive: boolean): Key[] =>
      [...new Set(rules.filter((rule) => rule.recursive === recursive).map(({ key }) => key))].sort();
    const subtrees = named(true);
    return {
      subtrees: subtrees.filter((key) => !subtrees.some((other) => other !== key && isWithin(key, other))),
      keys: named(false).filter((key) => !subtrees.some((other) => isWithin(key, other))),
    };
  }

  /**
   * Whether the rules allow the whole scope, and none denies any part of it. Partial permission does not give
   * a filtered response, because the omissions would leak information.
   */
  may(right: Right, scope: Scope): boolean {
    if (this.isAdministrator) return true;
    return (this.#hasRanges ? this.#rangeIndex(right) : this.#pathIndex(right)).allows(scope);
  }

  /**
   * Whether the user has a right to each of these keys. The time depends on the number of rules, not of keys:
   * all keys within one allowed range are skipped at once.
   */
  mayAll(right: Right, keys: Pick<OrderedKeys, "ceiling">): boolean {
    if (this.isAdministrator) return true;
    const index = this.#rangeIndex(right);
    for (let key = keys.ceiling(""); key !== undefined;) {
      const end = index.allowedUntil(key);
      if (end === key) return false;
      key = keys.ceiling(end);
    }
    return true;
  }

  /** Returns the parts of a range to which the user has a right, in order. */
  allowedParts(right: Right, range: BoundedRange): BoundedRange[] {
    return this.isAdministrator ? [range] : this.#rangeIndex(right).allowedParts(range);
  }

  /**
   * Returns the matching deny rule or, failing that, the first matching allow rule. Returns undefined if no
   * rule matches.
   */
  decidingRule(right: Right, scope: Scope): Rule | undefined {
    const about = this.#rulesAbout(right);
    if (!this.#hasRanges) {
      return (
        about.find((rule) => rule.deny && overlaps(rule, scope)) ??
        about.find((rule) => !rule.deny && covers(rule, scope))
      );
    }
    const needed = intervalsOfScope(scope);
    const relevant = about.filter((rule) => overlap(intervalsOfRule(rule), needed));
    return this.#rangeIndex(right).allows(scope) ? relevant[0] : relevant.find(({ deny }) => deny);
  }

  #pathIndex(right: Right): RuleIndex {
    return this.#byPath.getOrInsertComputed(right, () => new RuleIndex(this.#rulesAbout(right)));
  }

  #rangeIndex(right: Right): RangeIndex {
    return this.#byRange.getOrInsertComputed(right, () => new RangeIndex(this.#rulesAbout(right)));
  }

  #rulesAbout(right: Right): Rule[] {
    return this.#rules.filter((rule) => coversRight(rule, right));
  }
}

function ruleOf(rule: Rule, user: string): Rule {
  if (rule.end !== undefined) return rule;
  return { ...rule, key: rule.key.replace(/\$\{user\}/g, () => segmentOf(user)) };
}

/**
 * Converts a user name to a single UTF-8 path segment. "/" and "%" stay escaped, or the subtree of the user
 * "ann/x" would be inside that of "ann".
 */
function segmentOf(user: string): Key {
  return encodeURIComponent(user).replace(/%(?!2F|25)(..)/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

/**
 * Converts a range rule to a path rule for the directory at its start, if the range covers that whole
 * directory.
 */
function asPathRule(rule: Rule): Rule[] {
  if (rule.end === undefined) return [rule];
  const key = rule.key.replace(/\/$/, "");
  const isCovered = rule.end === "" || rule.end >= subtreeEnd(key);
  return isCovered ? [{ ...rule, key, recursive: true }] : [];
}

function overlap(some: readonly Interval[], others: readonly Interval[]): boolean {
  return some.some((one) => others.some((other) => one.from < other.to && other.from < one.to));
}

/**
 * Allowing read also allows list. Denying list also denies read, and denying read also denies watch, since a
 * watch reveals current and earlier values.
 */
function coversRight({ rights, deny }: Rule, right: Right): boolean {
  if (rights.includes(right)) return true;
  if (!deny) return right === "list" && rights.includes("read");
  return (right === "read" || right === "watch") && (rights.includes("list") || rights.includes("read"));
}

function covers(rule: Rule, { key, recursive }: Scope): boolean {
  return rule.recursive ? isWithin(key, rule.key) : !recursive && key === rule.key;
}

function overlaps(rule: Rule, { key, recursive, part }: Scope): boolean {
  if (part !== undefined) {
    if (rule.key >= part.key && rule.key < part.end) return true;
    return rule.recursive && subtreeStart(rule.key) < part.end && subtreeEnd(rule.key) > part.key;
  }
  return (
    key === rule.key || (rule.recursive && isWithin(key, rule.key)) || (recursive && isWithin(rule.key, key))
  );
}

function isWithin(key: Key, root: Key): boolean {
  return key === root || (key.startsWith(root) && key.charCodeAt(root.length) === SLASH);
}
