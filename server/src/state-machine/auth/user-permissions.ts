import { type Key, subtreeEnd, subtreeStart } from "../keys/key.js";
import type { Right, RoleRecord, Rule } from "./auth-records.js";
import { RuleIndex, type Scope } from "./rule-index.js";

const SLASH = 0x2f;

/** What a user may do, by the rules of all the user's roles. */
export class UserPermissions {
  readonly name: string;
  readonly isAdministrator: boolean;
  /** Undefined for the node's general limit. */
  readonly requestsPerSecondMax: number | undefined;
  readonly #rules: readonly Rule[];
  /** The rules about each right that was asked for. */
  readonly #about = new Map<Right, RuleIndex>();

  constructor(name: string, roles: readonly RoleRecord[], requestsPerSecondMax?: number) {
    this.name = name;
    this.requestsPerSecondMax = requestsPerSecondMax;
    this.isAdministrator = roles.some(({ administrator }) => administrator);
    this.#rules = roles.flatMap(({ rules }) => rules.map((rule) => ruleOf(rule, name)));
  }

  /** The outermost subtrees that rules let this user list, and the single keys outside of them, in order. */
  get listed(): { readonly subtrees: Key[]; readonly keys: Key[] } {
    const rules = this.#rules.filter((rule) => !rule.deny && isAbout(rule, "list"));
    const named = (recursive: boolean): Key[] =>
      [...new Set(rules.filter((rule) => rule.recursive === recursive).map(({ key }) => key))].sort();
    const subtrees = named(true);
    return {
      subtrees: subtrees.filter((key) => !subtrees.some((other) => other !== key && isWithin(key, other))),
      keys: named(false).filter((key) => !subtrees.some((other) => isWithin(key, other))),
    };
  }

  /**
   * Whether a single rule allows the whole scope, and none denies any part of it. Rules are not combined to
   * cover a scope, and a right to a part does not yield a partial answer: the gaps would reveal something.
   */
  may(right: Right, scope: Scope): boolean {
    if (this.isAdministrator) return true;
    let about = this.#about.get(right);
    if (about === undefined) {
      about = new RuleIndex(this.#rules.filter((rule) => isAbout(rule, right)));
      this.#about.set(right, about);
    }
    return about.allows(scope);
  }

  /** The rule that decides: the one that denies, else the one that allows; undefined when none does. */
  deciding(right: Right, scope: Scope): Rule | undefined {
    const about = this.#rules.filter((rule) => isAbout(rule, right));
    return (
      about.find((rule) => rule.deny && meets(rule, scope)) ??
      about.find((rule) => !rule.deny && covers(rule, scope))
    );
  }
}

function ruleOf(rule: Rule, user: string): Rule {
  // A user's name contains no slash, so it adds no path segment.
  return { ...rule, key: rule.key.replace(/\$\{user\}/g, () => user) };
}

/**
 * Allowing read also allows list. Denying list also denies read, and denying read also denies watch, since a
 * watch reveals current and earlier values.
 */
function isAbout({ rights, deny }: Rule, right: Right): boolean {
  if (rights.includes(right)) return true;
  if (!deny) return right === "list" && rights.includes("read");
  return (right === "read" || right === "watch") && (rights.includes("list") || rights.includes("read"));
}

function covers(rule: Rule, { key, recursive }: Scope): boolean {
  return rule.recursive ? isWithin(key, rule.key) : !recursive && key === rule.key;
}

function meets(rule: Rule, { key, recursive, part }: Scope): boolean {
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
