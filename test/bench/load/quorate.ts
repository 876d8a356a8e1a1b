import { setTimeout as sleep } from "node:timers/promises";
import { create } from "@bufbuild/protobuf";
import {
  GrantRequestSchema,
  grpcServiceDefinition,
  KVService,
  LeaseService,
  ListRequestSchema,
  PutRequestSchema,
} from "#proto";
import type { Lock, Quorate } from "#sdk";
import { bareCalls } from "./bare-calls.ts";
import { openLightSessions } from "./light-session.ts";
import { timed } from "./loop.ts";
import {
  beforeFirstKey,
  DIRECTORY,
  keyAt,
  LEASE_TTL_SECONDS,
  type Scenario,
  type Sdk,
  sdkOf,
  sdkOptionsOf,
  type Target,
  VALUE,
  WHOLE_LIST,
} from "./scenario.ts";

const KEY = keyAt(0);
const LOCK = `/bench/lock/${process.pid}`;
const HOLD_MS = 50;
const kv = grpcServiceDefinition(KVService);
const grant = create(GrantRequestSchema, { ttlMs: BigInt(LEASE_TTL_SECONDS * 1_000) });
const list = (call: number) => create(ListRequestSchema, { path: DIRECTORY, after: beforeFirstKey(call) });

const connect = async (target: Target): Promise<Quorate> =>
  (await sdkOf(target)).connect(target.endpoints, {
    connectTimeoutMs: 60_000,
    ...sdkOptionsOf(target.access),
  });

/** One client with one session, shared by all workers. */
function shared(operation: (client: Quorate, sdk: Sdk) => Promise<unknown>): Scenario {
  return async (target, size) => {
    const [sdk, client] = [await sdkOf(target), await connect(target)];
    return { workers: size, work: timed(() => operation(client, sdk)), close: () => client.close() };
  };
}

/** Gives each worker its own lightweight client, connected to the leader. */
const fleet: Scenario = async ({ leader, access }, size) => {
  const sessions = await openLightSessions([leader], size, access);
  const put = { case: "put", value: create(PutRequestSchema, { path: KEY, value: VALUE }) } as const;
  return {
    workers: size,
    work: timed(async (worker) => {
      if (!(await sessions[worker]?.run(put))) throw new Error("a put failed");
    }),
    close: () => Promise.all(sessions.map((each) => each.revoke())),
  };
};

/**
 * Writes one change at a time. Each delivery to a watch counts as an operation, timed from the start of the
 * put.
 */
const fanOut: Scenario = async (target, size) => {
  const client = await connect(target);
  const fromRevision = (await client.put(KEY, VALUE)).revision + 1;
  const watches = Array.from({ length: size }, () => client.watch(KEY, { fromRevision }));
  return {
    workers: 1,
    work: async (_, record) => {
      const beganMs = performance.now();
      await Promise.all([
        client.put(KEY, VALUE),
        ...watches.map((watch) => watch.next().then(() => record(beganMs))),
      ]);
    },
    close: () => client.close(),
  };
};

/**
 * Measures the time from one client's release of the lock until the next acquires it. Clients requeue
 * immediately.
 */
const handOver: Scenario = async (target, size) => {
  const clients = await Promise.all(Array.from({ length: size }, () => connect(target)));
  let isClosing = false;
  let acquired = (): void => undefined;
  let release = (): void => undefined;
  const nextHolder = (): Promise<void> =>
    new Promise((resolve) => {
      acquired = resolve;
      release();
    });
  const contend = async (client: Quorate, held?: Lock): Promise<void> => {
    try {
      await held?.release();
      const lock = await client.lock(LOCK);
      release = () => void contend(client, lock);
      acquired();
    } catch (error) {
      if (!isClosing) throw error;
    }
  };
  for (const client of clients) void contend(client);
  await nextHolder();
  return {
    workers: 1,
    work: timed(nextHolder),
    close: () => {
      isClosing = true;
      return Promise.all(clients.map((client) => client.close()));
    },
  };
};

let count = 0;

/** Acquires, holds and releases a new lock each time, with the calls that released SDKs have too. */
function distinctLocks(holdMs: number): Scenario {
  return shared(async (client) => {
    const lock = await client.lock(`${LOCK}/${count++}`);
    if (holdMs > 0) await sleep(holdMs);
    await lock.release();
  });
}

/** The scenarios that use Quorate's native API. */
export const quorateScenarios: Readonly<Record<string, Scenario>> = {
  put: shared((client) => client.put(KEY, VALUE)),
  "put-fresh": shared((client) => client.put(`/bench/fresh/${process.pid}/${count++}`, VALUE)),
  "put-fleet": fleet,
  get: shared((client) => client.get(KEY)),
  txn: shared((client, { op }) =>
    client.txn({ then: Array.from({ length: 10 }, (_, i) => op.put(keyAt(i), VALUE)) }),
  ),
  "lock-free": shared(async (client) => (await client.lock(LOCK)).release()),
  "lock-keys": distinctLocks(0),
  "lock-keys-held": distinctLocks(HOLD_MS),
  lock: handOver,
  "fan-out": fanOut,
  list: bareCalls(kv.list, () => list(0), WHOLE_LIST),
  "list-uncached": bareCalls(kv.list, list, WHOLE_LIST),
  "lease-grant": bareCalls(grpcServiceDefinition(LeaseService).grant, () => grant),
};
