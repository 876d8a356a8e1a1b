import { expect, it } from "vitest";
import { authKey, type Rule } from "./auth-records.ts";
import { scopeBelow, scopeOf } from "./needs.ts";
import { UserPermissions } from "./user-permissions.ts";

const reading = (key: string, end: string): Rule => ({
  deny: false,
  rights: ["read"],
  key,
  recursive: false,
  end,
});
const withRules = (rules: Rule[], name = "ann"): UserPermissions =>
  new UserPermissions(name, [{ administrator: false, rules }]);
const reads = (person: UserPermissions, key: string, end?: string): boolean =>
  person.may("read", scopeOf({ key, end }, false));

it("allows a range exactly if every key in it is allowed and none is denied", () => {
  let state = 11;
  const below = (count: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    return (state >>> 8) % count;
  };
  const bounds = ["/", "/a", "/a-", "/a/", "/a/b", "/a0", "/b", "0", "k", "\xff"];
  // Sample a key from every interval between possible rule boundaries.
  const keys = bounds.flatMap((key) => [key, `${key}\0`, `${key}/`, `${key}0`]);
  const range = (): [string, string] => {
    const first = below(bounds.length);
    return [bounds[first] ?? "", bounds[first + 1 + below(bounds.length - first)] ?? ""];
  };
  const isIn = (key: string, first: string, end: string): boolean =>
    key >= first && (end === "" || key < end);
  const covers = ({ key: first, recursive, end }: Rule, key: string): boolean =>
    end === undefined ? key === first || (recursive && key.startsWith(`${first}/`)) : isIn(key, first, end);
  const outcomes = new Set<boolean>();
  for (let run = 0; run < 2_000; run += 1) {
    const others = Array.from({ length: below(5) }, (): Rule => {
      const [key, end] = range();
      const place = below(2) === 0 ? { key, end, recursive: false } : { key, recursive: below(2) === 0 };
      return { deny: below(4) === 0, rights: ["read"], ...place };
    });
    const rules = [reading(...range()), ...others];
    const [first, end] = range();
    const expected = keys
      .filter((key) => isIn(key, first, end))
      .map((key) => rules.filter((rule) => covers(rule, key)))
      .every((found) => found.length > 0 && !found.some(({ deny }) => deny));
    const person = withRules(rules);
    const isDecided = person.decidingRule("read", scopeOf({ key: first, end }, false))?.deny === false;
    expect([rules, first, end, reads(person, first, end), isDecided]).toEqual([
      rules,
      first,
      end,
      expected,
      expected,
    ]);
    outcomes.add(expected);
  }
  expect(outcomes.size).toBe(2);
});

it("range rules never grant access to internal keys", () => {
  const person = withRules([reading("\x01\x01", ""), reading("", "")]);
  expect(reads(person, "\x01", "")).toBe(true);
  expect(reads(person, authKey("password", "root"))).toBe(false);
  expect(reads(person, "\0", "")).toBe(false);
});

it("a prefix rule grants the keys below a directory, but not the directory's own key", () => {
  const person = withRules([reading("/app/", "/app0")]);
  expect(person.may("read", scopeBelow("/app"))).toBe(true);
  expect(person.may("read", { key: "/app", recursive: true })).toBe(false);
  expect(person.listed).toEqual({ subtrees: ["/app"], keys: [] });
});

it("substitutes any user name into a rule's path as a single segment", () => {
  const own: Rule = { deny: false, rights: ["read"], key: `/home/${"$"}{user}`, recursive: true };
  expect(reads(withRules([own], "ann/x"), "/home/ann/x")).toBe(false);
  expect(reads(withRules([own], "ann/x"), "/home/ann%2Fx")).toBe(true);
  expect(reads(withRules([own], "ann%2Fx"), "/home/ann%2Fx")).toBe(false);
  expect(reads(withRules([own], "jörg@x"), "/home/j\xc3\xb6rg@x")).toBe(true);
});

it("divides a range into the parts that are allowed", () => {
  let state = 5;
  const pick = (items) => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    return items[(state >>> 8) % items.length];
  };
  const bounds = ["/", "/a", "/a-", "/a/", "/a/b", "/a0", "/b", "0", "k", "\xff"];
  const keys = bounds.flatMap((bound) => [bound, `${bound}\0`, `${bound}/x`]);
  const isIn = (each, { key, end }) => each >= key && (end === "" || each < end);
  const someRange = () => {
    const key = pick(bounds);
    return { key, end: pick([...bounds.filter((bound) => bound > key), ""]) };
  };
  const someRule = (deny) => ({
    deny,
    rights: ["read"],
    ...pick([
      { ...someRange(), recursive: false },
      { key: pick(["/a", "/a/b", "/b"]), recursive: pick([true, false]) },
    ]),
  });
  for (let round = 0; round < 3_000; round++) {
    const person = withRules([false, false, pick([true, false]), true].map(someRule));
    const range = someRange();
    const parts = person.allowedParts("read", range);
    expect(keys.filter((key) => parts.filter((part) => isIn(key, part)).length === 1)).toEqual(
      keys.filter((key) => isIn(key, range) && reads(person, key)),
    );
  }
});
