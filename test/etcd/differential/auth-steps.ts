import * as fc from "fast-check";
import type { UnaryName } from "../etcd-client.ts";

/** The callers. `nobody` sends no token. */
export const callers = ["root", "ann", "bob", "nobody"] as const;
export type Caller = (typeof callers)[number];

/** A request made with authentication enabled. */
export interface AuthStep {
  readonly by: Caller;
  readonly kind: UnaryName | "keepAlive" | "watch";
  readonly request: object;
}

/** The roles that steps add and delete. */
export const roles = ["one", "two"] as const;
/** The only user that steps add and delete. The other users are kept, because each login takes 100 ms. */
export const guest = "cy";

/** The leases that every run begins with. */
export const leases = [901n, 902n] as const;

const lease = fc.constantFrom(...leases);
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
const keys = ["/a", "/a/x", "/a/y", "/ab", "/b/x", "/b/c/x", "k", "d/x", "\0", "\x01z"];
const key = fc.constantFrom(...keys.map((each) => Buffer.from(each)));
/**
 * All permissions have distinct start keys. Otherwise, regranting one with a different type would make etcd
 * keep both. See server/src/api/etcd/README.md.
 */
const singles = ["/a/x", "/a/y", "/b/x", "/b/c/x", "k", "d/x"].map((each) => range(each));
const ranges = [
  ...[range("/a/", "/a0"), range("/b/", "/b0"), range("/b/c/", "/b/c0"), range("/", "0"), range("d/", "d0")],
  ...[range("/a", "/b"), range("/b", "e"), range("0", "l"), range("e", "\0"), range("\0", "\0")],
  ...[range("\x01", "/a/y"), range("/a0", "/b/")],
];
const invalid = [range("", ""), range("", "\0"), range("m", "a"), range("n", "n")];
const place = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom(...singles) },
  { weight: 12, arbitrary: fc.constantFrom(...ranges) },
  { weight: 1, arbitrary: fc.constantFrom(...invalid) },
);
const bound = fc.constantFrom(...keys, "/", "/a/", "/a0", "/b", "/b/", "/b0", "0", "e", "l");
const bounded = fc.oneof(
  key.map((first) => ({ key: first })),
  fc.uniqueArray(bound, { minLength: 2, maxLength: 2 }).map((two) => {
    const [first = "", end = ""] = two.toSorted();
    return range(first, end);
  }),
  fc.constantFrom(...ranges.slice(0, 8)),
);
const asked = fc.oneof(
  { weight: 9, arbitrary: bounded },
  bound.map((first) => range(first, "\0")),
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
  // Avoid empty transactions, the only request that etcd serves without a token.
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

/** Generates a few changes of users and roles, mixed with requests that depend on those permissions. */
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
    step(8, anybody, "put", fc.record({ key, lease })),
    step(3, anybody, "keepAlive", fc.record({ ID: lease })),
    step(3, anybody, "leaseTimeToLive", fc.record({ ID: lease, keys: fc.boolean() })),
    step(1, anybody, "leaseRevoke", fc.record({ ID: lease })),
    step(12, anybody, "range", asked),
    step(6, anybody, "deleteRange", remove),
    step(8, anybody, "txn", txn),
    // For an unbounded watch, etcd checks permission only on the first key.
    step(4, anybody, "watch", bounded),
  ),
  { minLength: 1, maxLength: 60, size: "max" },
);
