import { Election, KV, type LeaderResponse } from "#proto/etcd";
import type { ClientContext } from "../client.ts";
import { electionPath } from "../elections.ts";
import { fencedPut, lockPaths } from "../locks.ts";
import { bytesOf, EtcdClient } from "./etcd-client.ts";
import { EtcdLease } from "./etcd-leases.ts";
import {
  type Contender,
  clientSide,
  electionService,
  type Grant,
  lockService,
  type Protocol,
} from "./etcd-protocols.ts";

/** Timeouts of a lock call, in milliseconds. Many expire while the contender is still queued. */
const waitsMs = [20, 100, 300, 1_000, 3_000];
/** Maximum number of calls that a client makes with one lease. */
const CALLS_PER_LEASE_MAX = 8;
/** Chance that a lease ends while its call waits. */
const LEASE_ENDS_CHANCE = 0.3;
/** Mean lock hold times in milliseconds. The short ones keep the queue moving. */
const holdsMs = [50, 200, 1_000];

/** Runs an etcd client that contends for the same locks as the SDK clients. */
export function runEtcdLocks(context: ClientContext): Promise<void> {
  return contend(context, lockPaths, [lockService, lockService, clientSide]);
}

/** Runs an etcd client that campaigns against the SDK candidates and observes the leader. */
export async function runEtcdElections(context: ClientContext): Promise<void> {
  await Promise.all([
    contend(context, [electionPath], [electionService, electionService, clientSide]),
    followLeaders(context),
  ]);
}

async function contend(context: ClientContext, paths: readonly string[], protocols: readonly Protocol[]) {
  const { recorder, random, thinkMs, stopping, sleep } = context;
  const [etcd, elsewhere] = [new EtcdClient(context), new EtcdClient(context)];
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 2));
    const lease = await EtcdLease.grant(context, etcd);
    if (lease === undefined) continue;
    const contender = { etcd, path: random.pick(paths), lease: lease.id };
    const protocol = random.pick(protocols);
    recorder.tell({ kind: "etcdContending", path: contender.path });
    for (let calls = random.integer(1, CALLS_PER_LEASE_MAX); calls > 0; calls--) {
      if (stopping() || lease.isGone) break;
      // The lock then passes on while the call's node may still lag behind.
      const ending = random.chance(LEASE_ENDS_CHANCE)
        ? setTimeout(() => void lease.end(elsewhere), random.exponential(300))
        : undefined;
      const grant = await acquire(context, contender, protocol);
      clearTimeout(ending);
      // A release that failed may delete the entry at any later time, so the lease cannot be used again.
      if (grant !== undefined && !(await hold(context, contender, grant))) break;
      if (random.chance(0.5)) await sleep(random.exponential(100));
    }
    await lease.end();
  }
  etcd.close();
  elsewhere.close();
}

/** Acquires the lock or leadership. Resolves to undefined on failure. */
async function acquire(
  { recorder, random }: ClientContext,
  contender: Contender,
  protocol: Protocol,
): Promise<Grant | undefined> {
  const sentMs = recorder.trueMs;
  try {
    const grant = await protocol(contender, random.pick(waitsMs));
    const { key, token, nodeId } = grant;
    recorder.tell({ kind: "etcdGranted", path: contender.path, key, token, nodeId, sentMs });
    return grant;
  } catch (error) {
    recorder.failed("lock", error);
    return undefined;
  }
}

/**
 * Makes writes through the native API, fenced with the etcd lock's token. Resolves with whether the lock was
 * released.
 */
async function hold(context: ClientContext, { etcd, path }: Contender, grant: Grant): Promise<boolean> {
  const { recorder, random, sleep } = context;
  const { key } = grant;
  const token = grant.token ?? (await tokenOf(context, etcd, key));
  if (token !== undefined) await fencedPut(context, { key: path, token });
  await sleep(random.exponential(random.pick(holdsMs)));
  if (random.chance(0.5)) await proclaim(context, path, grant);
  recorder.tell({ kind: "etcdReleasing", key });
  try {
    await grant.release();
  } catch (error) {
    recorder.failed("release", error);
    return false;
  }
  // After the release, the cluster must reject both requests, even if another client holds the lock.
  if (token !== undefined && random.chance(0.2)) await fencedPut(context, { key: path, token });
  if (random.chance(0.3)) await proclaim(context, path, grant);
  return true;
}

async function proclaim({ recorder }: ClientContext, path: string, grant: Grant): Promise<void> {
  const { token } = grant;
  if (token === undefined || grant.proclaim === undefined) return;
  const sentMs = recorder.trueMs;
  try {
    await grant.proclaim();
    recorder.tell({ kind: "proclaimed", attempt: recorder.nextAttempt(), path, token, sentMs });
  } catch (error) {
    recorder.failed("proclaim", error);
  }
}

async function tokenOf(
  { recorder }: ClientContext,
  etcd: EtcdClient,
  key: string,
): Promise<number | undefined> {
  try {
    const { kvs } = await etcd.call(KV.method.range, { key: bytesOf(key) });
    return kvs.map(({ createRevision }) => Number(createRevision))[0];
  } catch (error) {
    recorder.failed("token", error);
    return undefined;
  }
}

/** Queries the election's leader with a unary or streaming call. */
async function followLeaders(context: ClientContext): Promise<void> {
  const { recorder, random, thinkMs, stopping, sleep } = context;
  const etcd = new EtcdClient(context);
  const request = { name: bytesOf(electionPath) };
  recorder.tell({ kind: "etcdContending", path: electionPath });
  while (!stopping()) {
    const sentMs = recorder.trueMs;
    const seen = ({ kv }: LeaderResponse): void =>
      recorder.tell({
        kind: "etcdLeaderSeen",
        path: electionPath,
        token: Number(kv?.createRevision),
        sentMs,
      });
    const stream = random.chance(0.3) ? etcd.stream(Election.method.observe, seen) : undefined;
    if (stream !== undefined) stream.send(request);
    else
      await etcd
        .call(Election.method.leader, request)
        .then(seen, (error) => recorder.failed("leader", error));
    await sleep(random.exponential(thinkMs * 4));
    stream?.cancel();
  }
  etcd.close();
}
