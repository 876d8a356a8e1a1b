import fc from "fast-check";
import type { UnaryName } from "../etcd-client.js";

/** Who makes a call. `nobody` shows no token. */
export const callers = ["root", "ann", "bob", "nobody"] as const;
export type Caller = (typeof callers)[number];

/** A call while authentication is on. */
export interface AuthStep {
  readonly by: Caller;
  readonly kind: UnaryName | "watch";
  readonly request: object;
}

/** The roles that steps add and delete. */
export const roles = ["one", "two"] as const;
/** The user that steps add and delete. The others stay, since each login takes a tenth of a second. */
export const guest = "cy";

const role = fc.constantFrom(...roles);
const user = fc.constantFrom("ann", "ann", "bob", guest);
const administrator = fc.oneof(
  { weight: 12, arbitrary: fc.constant<Caller>("root") },
  fc.constantFrom(...callers),
);
const anybody = fc.constantFrom<Caller>("ann", "ann", "ann", "bob", "bob", "root", "nobody");

const range = (key: string, rangeEnd = ""): object => ({
  key: Buffer.from(key),
  rangeEnd: Buffer.from(rangeEnd),
});
const keys = ["/a/x", "/a/y", "/b/x", "/b/c/x", "k", "d/x"];
const key = fc.constantFrom(...keys.map((each) => Buffer.from(each)));
/** What a permission can be for in Quorate. None of the keys is itself a directory: see docs/etcd.md. */
const places = [
  ...keys.map((each) => range(each)),
  ...[range("/a/", "/a0"), range("/b/", "/b0"), range("/b/c/", "/b/c0"), range("/", "0"), range("d/", "d0")],
];
const place = fc.oneof(fc.constantFrom(...places), fc.constantFrom(...places.slice(keys.length)));
const bounded = fc.oneof(
  { weight: 8, arbitrary: place },
  fc.constantFrom(range("/a/x", "/a/z"), range("/a/x", "/b/x")),
);
const asked = fc.oneof(
  { weight: 9, arbitrary: bounded },
  fc.constantFrom(range("/b/", "\0"), range("\0", "\0")),
);

const put = fc.record({ key, value: fc.constant(Buffer.from("v")), prevKv: fc.boolean() });
const remove = fc.tuple(asked, fc.boolean()).map(([some, prevKv]) => ({ ...some, prevKv }));
const operation = fc.oneof(
  put.map((value) => ({ request: { case: "requestPut", value } })),
  asked.map((value) => ({ request: { case: "requestRange", value } })),
  remove.map((value) => ({ request: { case: "requestDeleteRange", value } })),
);
const txn = fc.record({
  compare: fc.array(
    asked.map((some) => ({ ...some, target: 0, result: 1, targetUnion: { case: "version", value: 0n } })),
    { maxLength: 1 },
  ),
  // An empty transaction is all that etcd serves without a token.
  success: fc.array(operation, { minLength: 1, maxLength: 1 }),
  failure: fc.array(operation, { maxLength: 1 }),
});

function step(
  weight: number,
  by: fc.Arbitrary<Caller>,
  kind: AuthStep["kind"],
  request: fc.Arbitrary<object>,
): fc.WeightedArbitrary<AuthStep> {
  return { weight, arbitrary: fc.record({ by, kind: fc.constant(kind), request }) };
}

const permission = fc.tuple(place, fc.nat({ max: 2 })).map(([some, permType]) => ({ ...some, permType }));
const withoutPassword = { name: guest, options: { noPassword: true } };

/** A few changes of users and roles, among calls that they allow or forbid. */
export const authSteps: fc.Arbitrary<readonly AuthStep[]> = fc.array(
  fc.oneof(
    step(2, administrator, "userAdd", fc.constantFrom(withoutPassword, { ...withoutPassword, name: "" })),
    step(1, administrator, "userDelete", fc.constant({ name: guest })),
    step(10, administrator, "userGrantRole", fc.record({ user, role })),
    step(1, administrator, "userRevokeRole", fc.record({ name: user, role })),
    step(2, anybody, "userGet", fc.record({ name: user })),
    step(1, administrator, "userList", fc.constant({})),
    step(2, administrator, "roleAdd", fc.record({ name: fc.constantFrom(...roles, "") })),
    step(1, administrator, "roleDelete", fc.record({ role })),
    step(16, administrator, "roleGrantPermission", fc.record({ name: role, perm: permission })),
    step(
      3,
      administrator,
      "roleRevokePermission",
      fc.tuple(role, place).map(([name, some]) => ({ role: name, ...some })),
    ),
    step(3, anybody, "roleGet", fc.record({ role })),
    step(1, administrator, "roleList", fc.constant({})),
    step(12, anybody, "put", put),
    step(12, anybody, "range", asked),
    step(6, anybody, "deleteRange", remove),
    step(8, anybody, "txn", txn),
    // Of a watch without an upper end, etcd checks the right to the first key only.
    step(4, anybody, "watch", bounded),
  ),
  { minLength: 1, maxLength: 60, size: "max" },
);
