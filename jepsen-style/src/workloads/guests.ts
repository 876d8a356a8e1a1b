import { setTimeout as sleep } from "node:timers/promises";
import {
  DeadlineExceeded,
  LeaseNotFound,
  OutcomeUnknown,
  PermissionDenied,
  type Quorate,
  QuorateError,
  SessionExpired,
  Unauthenticated,
} from "#sdk";
import { forbiddenWorkload } from "./forbidden.ts";
import type { OpenAs, Workload } from "./workload.ts";

/** The retry interval while waiting for a request to start being rejected, in milliseconds. */
const RETRY_MS = 50;

/** A sequence number higher than any that this workload's sessions reach. */
const SEQUENCE_TO_COME = 50_000;

/** How long to try a renewal that must be rejected, in milliseconds. */
const SHORT_MS = 100;

/** The errors for a client that lacks permission, or whose user, token or session is gone. */
const REJECTIONS = [PermissionDenied, Unauthenticated, SessionExpired, LeaseNotFound] as const;

/** A user with temporary permissions. */
interface Guest {
  readonly name: string;
  readonly tokenId: string;
  readonly client: Quorate;
  /** The key on which the guest has all permissions. */
  readonly key: string;
  /** Opens another client with the same token. */
  readonly again: () => Promise<Quorate>;
}

/**
 * Attempts operations that the guest is not, or no longer, permitted. Resolves with those that were not
 * denied.
 */
type Attempt = (guest: Guest, administrator: Quorate, timeoutMs: number) => Promise<string[]>;

/** Whether the attempt fails with one of {@link REJECTIONS}. Rejects with any other error. */
async function isRejected(attempt: () => Promise<unknown>): Promise<boolean> {
  try {
    await attempt();
    return false;
  } catch (error) {
    // A renewal retries until its timeout, and then reports the last error as the cause.
    const cause = error instanceof DeadlineExceeded ? error.cause : error;
    if (REJECTIONS.some((rejection) => cause instanceof rejection)) return true;
    throw error;
  }
}

/** Runs the attempts and returns the names of those that were not rejected. */
async function letThrough(attempts: Readonly<Record<string, () => Promise<unknown>>>): Promise<string[]> {
  const through: string[] = [];
  for (const [name, attempt] of Object.entries(attempts))
    if (!(await isRejected(attempt))) through.push(name);
  return through;
}

/**
 * Queries the outcome of a mutation that the session has not sent yet. Throws SessionExpired if the result is
 * `forgotten`, which reveals nothing about the session.
 */
async function queryOutcome(quorate: Quorate, sessionId: number, timeoutMs: number): Promise<void> {
  const { kind } = await quorate.outcome({ sessionId, sequence: SEQUENCE_TO_COME }, { timeoutMs });
  if (kind === "forgotten") throw new SessionExpired(`session ${sessionId} is over`);
}

/**
 * Retries until access is denied. A lagging node learns of a revocation late, but must deny access within the
 * operation timeout.
 */
async function letThroughForLong({ client, key }: Guest, timeoutMs: number): Promise<string[]> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    try {
      if (await isRejected(() => client.put(key, "", { timeoutMs }))) return [];
      if (performance.now() > deadline) return ["put"];
    } catch (error) {
      // The operation that was in flight when the session ended fails with OutcomeUnknown.
      if (!(error instanceof OutcomeUnknown) || performance.now() > deadline) throw error;
    }
    await sleep(RETRY_MS);
  }
}

const ATTEMPTS: Readonly<Record<string, Attempt>> = {
  /**
   * Permissions are checked when an operation is applied, so changes take effect immediately on every node.
   */
  right: async ({ name, client, key }, administrator, timeoutMs) => {
    await administrator.auth.setRole(name, { timeoutMs });
    const put = await isRejected(() => client.put(key, "", { timeoutMs }));
    const get = await isRejected(() => client.get(key, { timeoutMs }));
    return [...(put ? [] : ["put"]), ...(get ? [] : ["get"])];
  },
  token: async (guest, administrator, timeoutMs) => {
    await administrator.auth.deleteToken(guest.tokenId, { timeoutMs });
    return letThroughForLong(guest, timeoutMs);
  },
  /** A recreated user must be treated as distinct from the deleted user of the same name. */
  user: async (guest, administrator, timeoutMs) => {
    await administrator.auth.deleteUser(guest.name, { timeoutMs });
    await administrator.auth.setUser(guest.name, [guest.name], { timeoutMs });
    return letThroughForLong(guest, timeoutMs);
  },
  watch: async ({ name, client, key }, administrator, timeoutMs) => {
    const signal = AbortSignal.timeout(timeoutMs);
    let revokedAt = Number.POSITIVE_INFINITY;
    try {
      for await (const { revision } of client.watch(key, { initial: true, signal })) {
        if (revision > revokedAt) return ["watch"];
        await administrator.auth.setRole(name, { timeoutMs });
        revokedAt = revision;
        await administrator.put(key, "", { timeoutMs });
      }
    } catch (error) {
      // The watch may also deliver nothing until the timeout.
      if (!(error instanceof QuorateError) || revokedAt === Number.POSITIVE_INFINITY) throw error;
    }
    return [];
  },
  /** Knowing another client's session ID must not grant access to that session. */
  session: async ({ client, key }, { sessionId }, timeoutMs) => {
    const attempts = {
      put: () => client.put(key, "", { lease: sessionId, timeoutMs }),
      outcome: () => queryOutcome(client, sessionId, timeoutMs),
      revoke: () => client.revokeLease(sessionId, { timeoutMs }),
    };
    return letThrough(attempts);
  },
  /** Knowing a session's ID must not grant access to it, even for another client of the same user. */
  secret: async ({ client: { sessionId }, again }, _administrator, timeoutMs) => {
    await using other = await again();
    const attempts = {
      outcome: () => queryOutcome(other, sessionId, timeoutMs),
      keepAlive: () => other.keepLeaseAlive(sessionId, { timeoutMs: SHORT_MS }),
      revoke: () => other.revokeLease(sessionId, { timeoutMs }),
    };
    return await letThrough(attempts);
  },
};

/** Creates a temporary user for one attempt, and deletes it afterwards. */
async function withGuest(
  attempt: Attempt,
  administrator: Quorate,
  timeoutMs: number,
  openAs: OpenAs,
): Promise<string[]> {
  const name = `guest-${administrator.sessionId}`;
  const key = `/jepsen/guests/${name}`;
  const rights = ["read", "watch", "write", "delete"] as const;
  const { auth } = administrator;
  await auth.setRole(name, { rules: [{ rights, path: key }], timeoutMs });
  await auth.setUser(name, [name], { timeoutMs });
  try {
    const { id, secret } = await auth.createToken(name, { timeoutMs });
    const again = () => openAs(secret);
    await using client = await again();
    await client.put(key, "", { timeoutMs });
    return await attempt({ name, tokenId: id, client, key, again }, administrator, timeoutMs);
  } finally {
    await Promise.allSettled([auth.deleteUser(name, { timeoutMs }), auth.deleteRole(name, { timeoutMs })]);
  }
}

/**
 * Users who gain permissions, use them, and lose them while connected, or try to use another client's
 * session.
 */
export const guestsWorkload: Workload = {
  ...forbiddenWorkload("guests", ATTEMPTS, withGuest),
  asAdministrator: true,
  weight: 10,
};
