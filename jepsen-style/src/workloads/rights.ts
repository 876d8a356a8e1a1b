import { compare, Fenced, op, PermissionDenied, type Quorate } from "#sdk";
import { FORBIDDEN, forbiddenWorkload } from "./forbidden.ts";
import type { Workload } from "./workload.ts";

const { strange, unreadable, unlisted } = FORBIDDEN;

/** A key that clients may write. */
const OWN = "/jepsen/rights/own";

type Attempt = (quorate: Quorate, timeoutMs: number) => Promise<unknown>;

async function firstEvent(quorate: Quorate, path: string, timeoutMs: number): Promise<unknown> {
  const signal = AbortSignal.timeout(timeoutMs);
  for await (const event of quorate.watch(path, { initial: true, signal })) return event;
  return undefined;
}

/**
 * Operations that the client's user is not permitted, by name. Each would succeed without permission checks.
 */
const ATTEMPTS: Readonly<Record<string, Attempt>> = {
  get: (quorate, timeoutMs) => quorate.get(strange.key, { timeoutMs }),
  list: (quorate, timeoutMs) => quorate.list(strange.directory, { timeoutMs }),
  watch: (quorate, timeoutMs) => firstEvent(quorate, strange.key, timeoutMs),
  put: (quorate, timeoutMs) => quorate.put(strange.key, "", { timeoutMs }),
  delete: (quorate, timeoutMs) => quorate.delete(`${strange.directory}/none`, { timeoutMs }),
  txn: (quorate, timeoutMs) => quorate.txn({ then: [op.put(strange.key, "")] }, { timeoutMs }),
  "nested-txn": (quorate, timeoutMs) =>
    quorate.txn({ then: [op.txn({ otherwise: [op.put(strange.key, "")] })] }, { timeoutMs }),
  compare: (quorate, timeoutMs) =>
    quorate.txn({ compares: [compare.exists(strange.key)], then: [op.put(OWN, "")] }, { timeoutMs }),
  fence: (quorate, timeoutMs) => quorate.put(OWN, "", { fence: { key: strange.key, token: 1 }, timeoutMs }),
  "get-unreadable": (quorate, timeoutMs) => quorate.get(unreadable.key, { timeoutMs }),
  "list-unreadable": (quorate, timeoutMs) => quorate.list(unreadable.directory, { timeoutMs }),
  "watch-unreadable": (quorate, timeoutMs) => firstEvent(quorate, unreadable.key, timeoutMs),
  "put-unreadable": (quorate, timeoutMs) =>
    quorate.put(unreadable.key, "", { returnPrevious: true, timeoutMs }),
  "list-around-unreadable": (quorate, timeoutMs) =>
    quorate.list("/jepsen", { recursive: true, limit: 1, timeoutMs }),
  "get-unlisted": (quorate, timeoutMs) => quorate.get(unlisted.key, { timeoutMs }),
};

/**
 * Runs a forbidden request, and returns what was wrongly allowed or revealed. The result is empty if the
 * request was denied.
 */
async function letThrough(attempt: Attempt, quorate: Quorate, timeoutMs: number): Promise<string[]> {
  try {
    await attempt(quorate, timeoutMs);
    return ["it was done"];
  } catch (error) {
    if (error instanceof PermissionDenied) return [];
    // This error would reveal a lock to a client that must not know of it.
    if (error instanceof Fenced) return [error.message];
    throw error;
  }
}

/**
 * Repeatedly attempts every operation that the clients' user is not permitted, and at the end does so at
 * every node.
 */
export const rightsWorkload: Workload = {
  ...forbiddenWorkload("rights", ATTEMPTS, letThrough),
  finalGenerator: () => Object.keys(ATTEMPTS).map((key) => ({ f: "read", key, value: null })),
};
