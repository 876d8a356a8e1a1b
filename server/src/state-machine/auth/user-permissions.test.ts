import { expect, it } from "vitest";
import { type Right, type Rule, rights } from "./auth-records.ts";
import { scopeOf } from "./needs.ts";
import type { Scope } from "./rule-index.ts";
import { UserPermissions } from "./user-permissions.ts";

it("permission checks agree with the deciding rule for arbitrary rule sets", () => {
  let state = 7;
  const below = (count: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    return (state >>> 8) % count;
  };
  const keys = ["", "/a", "/a/b", "/a/b/c", "/ab", "/a-b", "/b", "\0token"];
  const key = (): string => keys[below(keys.length)] ?? "";
  const partOf = (one: string, other: string): Scope =>
    scopeOf({ key: one < other ? one : other, end: `${one < other ? other : one}/b` }, false);
  const right = (): Right => rights[below(rights.length)] ?? "read";
  const seen = new Set<boolean>();
  for (let run = 0; run < 2_000; run += 1) {
    const rules = Array.from({ length: below(6) }, (): Rule => {
      return { deny: below(4) === 0, rights: [right()], key: key(), recursive: below(2) === 0 };
    });
    const person = new UserPermissions("ann", [{ administrator: false, rules }]);
    for (let question = 0; question < 5; question += 1) {
      const wanted = right();
      const scope = below(3) === 0 ? partOf(key(), key()) : { key: key(), recursive: below(2) === 0 };
      const allowed = person.may(wanted, scope);
      expect([rules, wanted, scope, allowed]).toEqual([
        ...[rules, wanted, scope],
        person.decidingRule(wanted, scope)?.deny === false,
      ]);
      seen.add(allowed);
    }
  }
  expect(seen.size).toBe(2);
});
