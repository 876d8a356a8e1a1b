import * as fc from "fast-check";
import { expect, it } from "vitest";
import { UserPermissions } from "../../../server/src/state-machine/auth/user-permissions.ts";
import { mayDo } from "./needs.ts";
import type { RightsState } from "./permission-history.ts";

const rights = ["list", "read", "watch", "write", "delete"] as const;
const path = fc
  .array(fc.constantFrom("a", "b", "ab", `${"$"}{user}`), { maxLength: 3 })
  .map((segments) => segments.map((segment) => `/${segment}`).join(""));
const rule = fc.record({
  deny: fc.boolean(),
  rights: fc.uniqueArray(fc.constantFrom(...rights), { minLength: 1 }),
  key: path,
  recursive: fc.boolean(),
});
const role = fc.record({
  administrator: fc.integer({ max: 9, min: 0 }).map((drawn) => drawn === 0),
  rules: fc.array(rule, { maxLength: 4 }),
});

it("the checker's independent permission logic agrees with the server's", async () => {
  const seen = { allowed: 0, denied: 0 };
  await fc.assert(
    fc.property(
      fc.array(role, { maxLength: 2 }),
      fc.constantFrom(...rights),
      path,
      fc.boolean(),
      (...drawn) => {
        const [roles, right, wanted, recursive] = drawn;
        const state: RightsState = {
          revision: 1,
          on: true,
          tokens: new Map(),
          users: new Map([["a", { id: "1", roles: roles.map((_, at) => String(at)) }]]),
          roles: new Map(roles.map((each, at) => [String(at), each])),
        };
        const may = mayDo(state, "a", [{ right, path: wanted, recursive }]);
        expect(may).toBe(new UserPermissions("a", roles).may(right, { key: wanted, recursive }));
        seen[may ? "allowed" : "denied"] += 1;
      },
    ),
    { numRuns: 5_000 },
  );
  expect(Math.min(seen.allowed, seen.denied)).toBeGreaterThan(200);
});
