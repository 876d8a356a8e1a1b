import { ignoreCallError } from "../apis/call-error.ts";
import type { Contender, Granted, QueueProtocol } from "../apis/etcd-queue-protocols.ts";
import type { EtcdSession } from "../apis/etcd-session.ts";
import type { Limits } from "../apis/limits.ts";
import { ACQUIRE_ODDS, ownershipPaths, STALE } from "./ownership.ts";
import type { CallContext, Completion, EtcdPerform } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** Probability that a client chooses a new lock protocol before an acquisition. */
const SWITCH_SHARE = 0.25;

/** A lock or leadership that a client believes it holds. */
interface Held extends Granted {
  readonly lease: bigint;
}

/**
 * Waits for the lock. An interrupted attempt is retried at once with the same lease, while the server may
 * still be cleaning up after it.
 */
async function acquire(
  protocol: QueueProtocol,
  contender: Contender,
  { timeoutMs, interruptions }: CallContext,
): Promise<{ readonly granted: Granted; readonly isRetry: boolean }> {
  const limits = { timeoutMs };
  const short = interruptions.draw(ACQUIRE_ODDS, limits);
  if (short !== undefined) {
    const granted = await protocol.acquire(contender, short).catch(ignoreCallError);
    if (granted !== undefined) return { granted, isRetry: false };
    // Retry the acquisition only if this withdrawal succeeds. Otherwise a delayed delete could remove the
    // retry's entry.
    await protocol.withdraw?.(contender, limits);
  }
  return { granted: await protocol.acquire(contender, limits), isRetry: short !== undefined };
}

/**
 * Abandons the lease if the call fails, because the lease may still have a queue entry, or a delete of one in
 * flight.
 */
async function abandonOnFailure<T>(session: EtcdSession, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    await session.abandonLease();
    throw error;
  }
}

/** Creates the etcd API client for an ownership workload. Each lease uses just one of the given protocols. */
export function etcdOwnership(name: string, protocols: readonly QueueProtocol[]): EtcdPerform {
  const holdings = new WeakMap<EtcdSession, Held>();
  const chosen = new WeakMap<EtcdSession, QueueProtocol>();
  const protocolOf = async (session: EtcdSession, { random }: CallContext): Promise<QueueProtocol> => {
    const last = chosen.get(session);
    const next = last === undefined || random.chance(SWITCH_SHARE) ? random.pick(protocols) : last;
    // Use a new lease when switching protocols. With the same lease they would share a queue entry, and the
    // Lock and Election services cannot tell that the client-side protocol uses it.
    if (next !== last) await session.abandonLease();
    chosen.set(session, next);
    return next;
  };
  return clientOf([], async (session, invoke, context, onWait): Promise<Completion> => {
    const { f, key = "", value } = invoke;
    const paths = ownershipPaths(name, key);
    const limits: Limits = { timeoutMs: context.timeoutMs };
    /** Succeeds only while the lease exists. Unlike a keepalive, a write is linearizable in every store. */
    const confirm = (lease: bigint): Promise<boolean> =>
      session.store.txn([], [{ kind: "put", path: paths.confirmed, text: "", lease }], limits);
    if (f === "acquire") {
      const protocol = await protocolOf(session, context);
      return await abandonOnFailure(session, async () => {
        const lease = await session.lease(limits);
        // The services do not tell a client that it is queued, so a read shows that the cluster serves it.
        // Waiting for the read would let a lagging node catch up, and hide a wrong grant.
        void session.store.get(paths.confirmed, limits).then(onWait, ignoreCallError);
        const { granted, isRetry } = await acquire(protocol, { session, name: paths.queue, lease }, context);
        // A lock may be granted without a queue entry only if the lease has expired. If the lease is still
        // alive, token 0 is recorded, which the checker rejects after any other token.
        if (granted.token === 0) await confirm(lease);
        holdings.set(session, { ...granted, lease });
        const note = `${protocol.name}${isRetry ? ", retried" : ""}, entry ${granted.path}`;
        return { type: "ok", value: granted.token, note };
      });
    }
    const held = holdings.get(session);
    if (held === undefined) return { type: "fail", error: "it was lost with its session", expected: true };
    switch (f) {
      case "write": {
        const fence = { kind: "createRevision", path: held.path, revision: Number(value) } as const;
        const write = { kind: "put", path: paths.guarded, text: String(value) } as const;
        const result = await session.store.txn([fence], [write], limits);
        return { type: "ok", value, result, ...(fence.revision < held.token && { note: STALE }) };
      }
      case "confirm":
        await confirm(held.lease);
        return { type: "ok", value };
      case "release":
        holdings.delete(session);
        await abandonOnFailure(session, () => held.release(limits));
        return { type: "ok", value };
      default:
        throw noSuchFunction(name, invoke);
    }
  });
}
