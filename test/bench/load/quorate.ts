import { create } from "@bufbuild/protobuf";
import { status } from "@grpc/grpc-js";
import {
  GetRequestSchema,
  GrantRequestSchema,
  grpcServiceDefinition,
  KeepAliveRequestSchema,
  KVService,
  LeaseService,
  type Operation,
  PutRequestSchema,
  WatchRequestSchema,
  WatchService,
} from "@quorate/proto";
import { compare, connect, op, type Quorate } from "@quorate/sdk";
import { openLightSessions } from "./light-session.js";
import { timed } from "./loop.js";
import { fanOut, keepAlive, type Lessor, type Watchable } from "./plain-grpc.js";
import { contended, handOver, keyAt, type Scenario, VALUE } from "./scenario.js";

const KEY = keyAt(0);
const kv = grpcServiceDefinition(KVService);
const leases = grpcServiceDefinition(LeaseService);
const watches = grpcServiceDefinition(WatchService);

/** One client with one session, shared by all workers. */
function shared(operation: (client: Quorate) => Promise<unknown>): Scenario {
  return async ({ endpoints }, size) => {
    const client = await connect(endpoints);
    return { workers: size, work: timed(() => operation(client)), close: () => client.close() };
  };
}

/** A light client for each worker, all at the leader. */
function fleet(request: Operation["operation"]): Scenario {
  return async ({ leader }, size) => {
    const sessions = await openLightSessions([leader], size);
    const work = timed(async (worker) => {
      if (!(await sessions[worker]?.run(request))) throw new Error(`a ${request.case} failed`);
    });
    return {
      workers: size,
      work,
      close: async () => void (await Promise.all(sessions.map((each) => each.revoke()))),
    };
  };
}

const watchable: Watchable = {
  watch: (client, count, delivered) =>
    new Promise((resolve, reject) => {
      const stream = client.stream(watches.watch);
      let created = 0;
      stream.on("error", reject);
      stream.on("data", ({ reply, alsoFor }) => {
        if (reply.case === "events") for (let i = 0; i <= alsoFor.length; i++) delivered();
        else if (reply.case === "created" && ++created === count) resolve();
        else if (reply.case === "ended")
          stream.destroy(new Error(`a watch ended: ${reply.value.error?.message}`));
      });
      for (let i = 1; i <= count; i++) {
        const request = {
          case: "create",
          value: { watchId: BigInt(i), path: KEY, sharedReplies: true },
        } as const;
        stream.write(create(WatchRequestSchema, { request }));
      }
    }),
  put: (client) => client.call(kv.put, create(PutRequestSchema, { path: KEY, value: VALUE })),
};

/** Leases without the SDK: one call renews many. */
export const quorateLessor: Lessor = {
  grant: (client, leaseId, ttlSeconds) =>
    client
      .call(leases.grant, create(GrantRequestSchema, { leaseId, ttlMs: BigInt(ttlSeconds * 1_000) }))
      .then(
        () => true,
        (error: { code?: number }) => {
          if (error.code === status.ALREADY_EXISTS) return false;
          throw error;
        },
      ),
  keeper: (client) => async (leaseIds, kept) => {
    const { ttlsMs } = await client.call(
      leases.keepAlive,
      create(KeepAliveRequestSchema, { leaseIds: [...leaseIds] }),
    );
    for (const ttlMs of ttlsMs) {
      if (ttlMs <= 0n) throw new Error("a lease ended that was kept alive");
      kept();
    }
  },
};

let count = 0;

/** Quorate through its SDK, except for watches and leases. */
export const quorateScenarios: Readonly<Record<string, Scenario>> = {
  put: shared((client) => client.put(KEY, VALUE)),
  "put-fresh": shared((client) => client.put(`/bench/fresh/${process.pid}/${count++}`, VALUE)),
  "put-fleet": fleet({ case: "put", value: create(PutRequestSchema, { path: KEY, value: VALUE }) }),
  "get-fleet": fleet({ case: "get", value: create(GetRequestSchema, { path: KEY }) }),
  get: shared((client) => client.get(KEY)),
  "get-local": shared((client) => client.get(KEY, { consistency: "serializable" })),
  mixed: shared((client) => (count++ % 10 === 0 ? client.put(KEY, VALUE) : client.get(KEY))),
  swap: shared((client) =>
    client.txn({ compares: [compare.value(KEY).equals(VALUE)], then: [op.put(KEY, VALUE)] }),
  ),
  "swap-contended": async ({ endpoints }, size) => {
    const client = await connect(endpoints);
    const work = contended(async (_, known) => {
      const { succeeded, revision, results } = await client.txn({
        compares: [compare.modRevision(KEY).equals(known)],
        then: [op.put(KEY, VALUE)],
        otherwise: [op.get(KEY)],
      });
      const [read] = results;
      return { succeeded, revision: read?.kind === "get" ? (read.entry?.modRevision ?? 0) : revision };
    });
    return { workers: size, work, close: () => client.close() };
  },
  txn: shared((client) =>
    client.txn({ then: Array.from({ length: 10 }, (_, i) => op.put(keyAt(i), VALUE)) }),
  ),
  "fan-out": fanOut(watchable),
  "keep-alive": keepAlive(quorateLessor),
  lock: async ({ endpoints }, size) => {
    const clients = await Promise.all(Array.from({ length: size }, () => connect(endpoints)));
    const work = handOver(async (worker) => {
      const lock = await clients[worker]?.lock("/bench/lock");
      return async () => await lock?.release();
    });
    return {
      workers: size,
      work,
      close: async () => void (await Promise.all(clients.map((c) => c.close()))),
    };
  },
};
