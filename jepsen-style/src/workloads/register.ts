import { KVService } from "#proto";
import { blame } from "../apis/interruptions.ts";
import type { Limits } from "../apis/limits.ts";
import type { Store } from "../apis/store.ts";
import type { Random } from "../random/seeded-random.ts";
import { callsOf, situation } from "./situation.ts";
import type { Completion, Generator, Invoke, NativePerform, Workload } from "./workload.ts";
import { clientOf, noSuchFunction, storeClients } from "./workload-client.ts";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/register/";

/** The fractions of operations that are reads and writes. The rest are compare-and-swaps. */
const READ_SHARE = 0.45;
const WRITE_SHARE = 0.3;
/**
 * The fraction of native reads that go to the nodes in turn. Most time out early, so that a paused node does
 * not hold up the client. The rest reach distant nodes too.
 */
const NODE_READS = { share: 0.6, timeoutMs: 300, fullTimeoutShare: 0.1 };

/** Parses the `[from, to]` argument of a `cas`. */
export function pairOf(value: unknown): [from: string | null, to: string] {
  if (Array.isArray(value)) {
    const [from, to]: unknown[] = value;
    if ((from === null || typeof from === "string") && typeof to === "string") return [from, to];
  }
  throw new TypeError(`cas of ${JSON.stringify(value)}`);
}

async function perform(store: Store, invoke: Invoke, limits: Limits): Promise<Completion> {
  const { f, key = "", value } = invoke;
  const path = PREFIX + key;
  switch (f) {
    case "read":
      return { type: "ok", value: (await store.get(path, limits))?.text ?? null };
    case "write":
      await store.put(path, String(value), limits);
      return { type: "ok", value };
    case "cas": {
      const [from, to] = pairOf(value);
      const holds = { kind: "text", path, text: from } as const;
      return {
        type: "ok",
        value,
        result: await store.txn([holds], [{ kind: "put", path, text: to }], limits),
      };
    }
    default:
      throw noSuchFunction("register", invoke);
  }
}

const clients = storeClients(["read"], perform);

/** Reads without a session: the SDK leaves a node that is cut off, where a stale read is most likely. */
const readAtNextNode: NativePerform = clientOf(["read"], async (_, { key }, { grpc, random, timeoutMs }) => {
  const connection = grpc();
  const limits = random.chance(NODE_READS.fullTimeoutShare) ? { timeoutMs } : NODE_READS;
  const { entry } = await connection
    .call(KVService.method.get, { path: PREFIX + key }, limits)
    .catch((error: unknown) => {
      blame(error, limits === NODE_READS ? limits : undefined);
      throw error;
    });
  // After a timeout, the connection has moved on by itself.
  connection.rotate();
  return { type: "ok", value: entry === undefined ? null : Buffer.from(entry.value).toString() };
});

function generator(worker: number, keys: readonly string[], random: Random): Generator {
  // The last value that this worker saw for each key. Using it as the expected value lets many
  // compare-and-swaps succeed.
  const seen = new Map<string, string | null>();
  let written = 0;
  const nextValue = (): string => `${worker}.${++written}`;
  return {
    next: () => {
      const key = random.pick(keys);
      const kind = random.next();
      if (kind < READ_SHARE) return { f: "read", key, value: null };
      if (kind < READ_SHARE + WRITE_SHARE) return { f: "write", key, value: nextValue() };
      return { f: "cas", key, value: [seen.get(key) ?? null, nextValue()] };
    },
    completed: ({ f, key = "", value }, completion) => {
      if (completion.type !== "ok") return;
      if (f === "cas") {
        if (completion.result === true) seen.set(key, pairOf(value)[1]);
      } else if (typeof completion.value === "string") {
        seen.set(key, completion.value);
      }
    },
  };
}

/** Registers under `/jepsen/register`: linearizable reads, puts, and transactions that compare the value. */
export const registerWorkload: Workload = {
  name: "register",
  functions: ["read", "write", "cas"],
  situations: () => [
    callsOf("read", "reads", "none stale"),
    situation("swaps of an outdated value", "all rejected", (_, { result }) => result === false),
  ],
  etcdClient: clients.etcdClient,
  client: (quorate, invoke, context) => {
    const isAtNode = invoke.f === "read" && context.random.chance(NODE_READS.share);
    return (isAtNode ? readAtNextNode : clients.client)(quorate, invoke, context);
  },
  generator,
  finalGenerator: (keys) => keys.map((key) => ({ f: "read", key, value: null })),
  model: { name: "register" },
};
