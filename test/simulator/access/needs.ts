import {
  type Compare,
  type Fence,
  LockKind,
  type LockRequest,
  type TxnOperation,
  type TxnOperationResult,
  type TxnRequest,
} from "#proto";
import type { RightsState, RuleSeen } from "./permission-history.ts";

/** A required permission on a path or, with `recursive`, on a whole subtree. */
export interface Need {
  readonly right: "list" | "read" | "watch" | "write" | "delete";
  readonly path: string;
  readonly recursive: boolean;
}

/** An operation on the store, as encoded in a message. */
export type Asked = TxnOperation["operation"];

/** Returns the permissions that an operation requires, according to docs/security.md. */
export function needsOf(asked: Asked): Need[] {
  switch (asked.case) {
    case "get":
      return [{ right: asked.value.keysOnly ? "list" : "read", path: asked.value.path, recursive: false }];
    case "list":
      return [{ right: asked.value.keysOnly ? "list" : "read", path: asked.value.path, recursive: true }];
    case "put": {
      const { path, sequential, returnPrevious, fence, lock } = asked.value;
      return [
        { right: "write", path, recursive: sequential },
        ...lockNeeds(path, lock),
        ...(returnPrevious ? [{ right: "read", path, recursive: false } as const] : []),
        ...fenceNeeds(fence),
      ];
    }
    case "delete": {
      const { path, recursive, returnPrevious, fence } = asked.value;
      return [
        { right: "delete", path, recursive },
        ...(returnPrevious ? [{ right: "read", path, recursive } as const] : []),
        ...fenceNeeds(fence),
      ];
    }
    case "txn":
      return txnNeeds(asked.value);
    case undefined:
      return [];
  }
}

function txnNeeds({ compares, then, otherwise, fence }: TxnRequest): Need[] {
  return [
    ...compares.map(compareNeed),
    ...[...then, ...otherwise].flatMap(({ operation }) => needsOf(operation)),
    ...fenceNeeds(fence),
  ];
}

function compareNeed({ path, recursive, target }: Compare): Need {
  return { right: target.case === "value" ? "read" : "list", path, recursive };
}

function lockNeeds(queue: string, lock: LockRequest | undefined): Need[] {
  if (lock === undefined) return [];
  const key = lock.kind > LockKind.MUTEX ? queue.slice(0, queue.lastIndexOf("/")) : queue;
  const holders: Need[] =
    lock.kind === LockKind.SEMAPHORE ? [{ right: "write", path: `${key}/held`, recursive: true }] : [];
  return [{ right: "list", path: key, recursive: true }, ...holders];
}

function fenceNeeds(fence: Fence | undefined): Need[] {
  if (fence === undefined) return [];
  return (fence.locks.length > 0 ? fence.locks : [fence]).map(({ key }) => ({
    right: "list",
    path: key,
    recursive: true,
  }));
}

/** Whether any of the results comes from a write. */
export function hasChanged(result: TxnOperationResult["result"]): boolean {
  if (result.case === "put") return result.value.path !== "";
  if (result.case === "delete") return result.value.deleted > 0n;
  return result.case === "txn" && result.value.results.some((each) => hasChanged(each.result));
}

/**
 * Whether a user has all of these permissions. Each must be granted by a single rule, with no part of it
 * denied.
 */
export function mayDo(state: RightsState, user: string, needs: readonly Need[]): boolean {
  const roles = (state.users.get(user)?.roles ?? []).flatMap((role) => state.roles.get(role) ?? []);
  if (roles.some(({ administrator }) => administrator)) return true;
  const rules = roles.flatMap((role) => role.rules);
  return needs.every((need) => {
    const about = rules.filter((rule) => isAbout(rule, need));
    const allowed = about.some((rule) => !rule.deny && isWhole(need, rule, user));
    return allowed && !about.some((rule) => rule.deny && isPart(need, rule, user));
  });
}

/**
 * Granting `read` also grants `list`. Denying `list` also denies `read` and `watch`; denying `read` denies
 * `watch`.
 */
function isAbout({ deny, rights }: RuleSeen, { right }: Need): boolean {
  if (rights.includes(right)) return true;
  if (!deny) return right === "list" && rights.includes("read");
  const [list, read] = [rights.includes("list"), rights.includes("read")];
  return (right === "read" && list) || (right === "watch" && (list || read));
}

/** Whether the rule covers all the required keys. */
function isWhole({ path, recursive }: Need, rule: RuleSeen, user: string): boolean {
  const [wanted, ruled] = [segmentsOf(path), placeOf(rule, user)];
  if (rule.recursive) return beginsWith(wanted, ruled);
  return !recursive && wanted.length === ruled.length && beginsWith(wanted, ruled);
}

/** Whether the rule covers any of the required keys. */
function isPart({ path, recursive }: Need, rule: RuleSeen, user: string): boolean {
  const [wanted, ruled] = [segmentsOf(path), placeOf(rule, user)];
  if (wanted.length === ruled.length) return beginsWith(wanted, ruled);
  return wanted.length > ruled.length
    ? rule.recursive && beginsWith(wanted, ruled)
    : recursive && beginsWith(ruled, wanted);
}

function placeOf({ key }: RuleSeen, user: string): string[] {
  return segmentsOf(key).map((segment) => segment.replace(/\$\{user\}/g, user));
}

function segmentsOf(path: string): string[] {
  return path.split("/").filter((segment) => segment !== "");
}

function beginsWith(longer: readonly string[], shorter: readonly string[]): boolean {
  return shorter.every((segment, at) => longer[at] === segment);
}
