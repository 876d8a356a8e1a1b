import assert from "node:assert";
import * as fc from "fast-check";
import * as v from "valibot";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { allowWarnings } from "../../../test/warnings.ts";
import { nonsense, type Place, placesOf, replacedAt } from "../../test-support/places.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import type { Argument } from "../arguments/call.ts";
import { authCalls } from "../auth/arguments.ts";
import { QuorateError } from "../errors/quorate-error.ts";
import { compareCalls, opCalls, relationCalls } from "../kv/arguments.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import { leaseCalls } from "../lease/arguments.ts";
import type { Lease } from "../lease/lease.ts";
import type { StateChange } from "../options/options.ts";
import { barrierCalls } from "../recipes/barriers/arguments.ts";
import type { Barrier } from "../recipes/barriers/barrier.ts";
import { cacheCalls } from "../recipes/cache/arguments.ts";
import type { Cache } from "../recipes/cache/cache.ts";
import { configCalls } from "../recipes/config/arguments.ts";
import type { Config } from "../recipes/config/config.ts";
import { discoveredServiceCalls, registrationCalls } from "../recipes/discovery/arguments.ts";
import type { DiscoveredService } from "../recipes/discovery/discovered-service.ts";
import type { Registration } from "../recipes/discovery/registration.ts";
import { leadershipCalls } from "../recipes/election/arguments.ts";
import type { Leadership } from "../recipes/election/leadership.ts";
import type { Lock } from "../recipes/locks/lock.ts";
import { fenceGateCalls } from "../recipes/postgres-gate/arguments.ts";
import { fenceGate } from "../recipes/postgres-gate/fence-gate.ts";
import { messageCalls, queueCalls } from "../recipes/queues/arguments.ts";
import type { Message } from "../recipes/queues/message.ts";
import type { MessageQueue } from "../recipes/queues/message-queue.ts";
import { idAllocatorCalls, transactionCalls } from "../recipes/stm/arguments.ts";
import type { IdAllocator } from "../recipes/stm/id-allocator.ts";
import type { Transaction } from "../recipes/stm/transaction.ts";
import { quotaCalls } from "../space/arguments.ts";
import { clientCalls, connectCall } from "./arguments.ts";
import { connect } from "./connect.ts";
import type { Quorate } from "./quorate.ts";

const { startNode } = scriptedCluster("file");

const anySchema = v.unknown();

type Method = (...given: readonly unknown[]) => unknown;

/** A public method and its parameters. */
interface PublicCall {
  readonly name: string;
  readonly parameters: readonly Argument<unknown>[];
  readonly method: Method;
}

/** An internal method, which takes an error that the client created. */
const innerOfLease = ["end"];

/** Internal methods, used by the code that commits the transaction. */
const innerOfTransaction = ["end", "spec"];

let node: ScriptedNode;
const changes: StateChange[] = [];
const unhandled: unknown[] = [];
const note = (reason: unknown): void => {
  unhandled.push(reason);
};
let client: Quorate;
let lease: Lease;
let lock: Lock;
let leadership: Leadership;
let cache: Cache;
let discovered: DiscoveredService;
let registration: Registration;
let config: Config<{ readonly document: typeof anySchema }>;
let tx: Transaction;
let queue: MessageQueue;
let message: Message;
let barrier: Barrier;
let ids: IdAllocator;
let calls: PublicCall[] = [];
let used = 0;

/** Returns an object's method names, including inherited ones but excluding `toJSON`. */
function methodsOf(object: object): string[] {
  const names = new Set<string>();
  for (
    let at: object | null = object;
    at !== null && at !== Object.prototype;
    at = Object.getPrototypeOf(at)
  ) {
    for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(at))) {
      if (typeof property.value === "function") names.add(name);
    }
  }
  names.delete("constructor");
  names.delete("toJSON");
  return [...names].sort();
}

function isMethod(value: unknown): value is Method {
  return typeof value === "function";
}

type Table = Readonly<Record<string, { readonly parameters: readonly Argument<unknown>[] }>>;

function callsOf(prefix: string, object: object, table: Table): PublicCall[] {
  return Object.entries(table).map(([name, { parameters }]) => {
    const method: unknown = Reflect.get(object, name);
    if (!isMethod(method)) throw new Error(`${prefix}${name} is no method`);
    return {
      name: `${prefix}${name}`,
      parameters,
      method: (...given) => Reflect.apply(method, object, given),
    };
  });
}

/** Builds valid arguments for a call. */
function sense(name: string, parameters: readonly Argument<unknown>[]): unknown[] {
  used += 1;
  const values: Readonly<Record<string, unknown>> = {
    schemas: { document: anySchema },
    documents: { document: used },
    from: config.revision,
    keysOf: () => undefined,
    listener: () => undefined,
    revision: name === "config.rollback" ? config.revision : 1,
    path: `/ok/${used % 50}`,
    key: `/queue/${used}`,
    directory: "/web-locks",
    value: "v",
    work: () => undefined,
    service: `/services/${used}`,
    address: "n1:80",
    id: name.startsWith("auth.") ? "5a3f" : lease.id,
    user: "shop",
    password: "correct horse",
    roles: ["orders"],
    right: "read",
    records: ["{}"],
    ttlMs: 60_000,
    lease: { id: 77, ttlMs: 60_000, remainingMs: 30_000, user: "shop" },
    batch: { revision: 9, changes: [], leases: [] },
    member: "n1",
    name: "n1",
    peerAddress: "n1:7401",
    endpoint: node.endpoint,
    endpoints: node.endpoint,
    limits: { keysMax: 5 },
    permits: 2,
    keys: [`/all/${used}`, `/all/${used}-2`],
    ownership: { key: "/lock", token: lock.token },
    lock: { key: "/detached", token: 1, lease: lease.id },
    database: {
      query: () => Promise.resolve({ rows: [{ token: 1 }] }),
      getTransactionStatus: () => "I",
      release() {},
    },
    rows: [{ token: 1 }],
    parties: 1,
    instance: { id: "1", address: "n1:80" },
    condition: () => true,
    partitions: 1,
    // Matches only in 2020, so the job never runs.
    pattern: "0 0 0 1 1 * 2020",
    number: 5,
    spec: { then: [op.get("/a")] },
    operation: op.put("/added", "v"),
    schema: { type: "object" },
    mutation: { sessionId: 999_999, sequence: 1 },
  };
  const timed = name === "connect" ? { session: false } : { timeoutMs: 300 };
  return parameters.map((each) => {
    if (each.name !== "options") return values[each.name];
    return placesOf([each]).some(({ fields }) => fields[0] === Object.keys(timed)[0]) ? timed : {};
  });
}

/** Releases or closes whatever a call returned. */
async function dispose(returned: unknown): Promise<void> {
  if (isMethod(returned)) returned();
  if (typeof returned !== "object" || returned === null) return;
  for (const end of ["release", "resign", "return", "close", "revoke", "leave"]) {
    const method: unknown = Reflect.get(returned, end);
    if (isMethod(method)) {
      await Reflect.apply(method, returned, []);
      return;
    }
  }
}

const isRefusedBy = ({ reader }: Place, value: unknown): boolean => {
  try {
    reader(value);
    return false;
  } catch {
    return true;
  }
};

/** The index of the last request that the node received, ignoring keepalives. */
const asked = (): number =>
  node.requests.findLastIndex(({ operations }) =>
    operations.some(({ operation }) => operation.case !== "keepAlive"),
  );

/** Makes a call with `value` substituted at one position in its arguments. */
async function attempt(call: PublicCall, place: Place, value: unknown): Promise<void> {
  const given = sense(call.name, call.parameters);
  if (place.fields[0] === "fence") {
    given[place.argument] = { ...Object(given[place.argument]), fence: { key: "/lock", token: lock.token } };
  }
  given[place.argument] = replacedAt(given[place.argument], place.fields, value);
  const refused = value !== undefined && isRefusedBy(place, value);
  // An object with only unknown options counts as empty, so the call would wait for its default timeout.
  if (place.name === "options" && !refused) return;
  const before = asked();
  try {
    const returned = call.method(...given);
    await dispose(await returned);
    expect(refused, `${call.name} takes ${place.name}`).toBe(false);
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    if (!refused) return;
    // These run tens of thousands of times, and `expect` is slow.
    const what = `${call.name}, ${place.name}: ${error.code}: ${error.message}`;
    assert(["INVALID_ARGUMENT", "TOO_LARGE"].includes(error.code), `wrong code: ${what}`);
    assert(error.message.includes(`: ${place.name}`), `the place is not named: ${what}`);
    assert(asked() === before, `a request was sent: ${what}`);
  }
}

/** Asserts that the client still works normally. */
async function expectWhole(): Promise<void> {
  await client.put("/whole", "yes");
  expect((await client.get("/whole"))?.text()).toBe("yes");
  expect(changes).toEqual(["connected"]);
  expect(node.requests.filter(({ hello }) => hello !== undefined)).toHaveLength(1);
  expect([client.sessionSignal.aborted, lock.signal.aborted, leadership.signal.aborted]).toEqual([
    false,
    false,
    false,
  ]);
  expect(unhandled).toEqual([]);
}

// A damaged fallback is tolerated, with a warning.
beforeEach(() => allowWarnings("QUORATE_FALLBACK_IGNORED"));

beforeAll(async () => {
  process.on("unhandledRejection", note);
  node = await startNode();
  client = await connect(node.endpoint, { onStateChange: (change) => changes.push(change) });
  lease = await client.lease(60_000);
  lock = await client.lock("/lock");
  leadership = await client.campaign("/leader", "me");
  // Use a path that never changes: an invalid listener, such as a class, would cause an uncaught exception
  // when called.
  cache = await client.cache("/unchanged");
  discovered = await client.discover("/unchanged");
  registration = await client.register("/registered", "n1:80");
  config = await client.config("/config", { document: anySchema });
  await config.publish({ document: 0 });
  barrier = await client.barrier("/barrier", 1);
  ids = client.ids("/ids");
  tx = await new Promise((resolve) => {
    const open = new Promise<never>(() => undefined);
    const wait = (begun: Transaction): Promise<never> => {
      resolve(begun);
      return open;
    };
    void client.transact(wait, { timeoutMs: Number.POSITIVE_INFINITY });
  });
  // Without an abort signal, `consume` would never return.
  const { send, sendOp, receive, redrive, deadLetters } = queueCalls;
  queue = client.queue("/messages");
  await queue.send("text");
  message = await queue.receive();
  calls = [
    ...callsOf("", client, clientCalls),
    ...callsOf("quota.", client.quota, quotaCalls),
    ...callsOf("auth.", client.auth, authCalls),
    ...callsOf("cache.", cache, cacheCalls),
    ...callsOf("discovered.", discovered, discoveredServiceCalls),
    ...callsOf("registration.", registration, { update: registrationCalls.update }),
    ...callsOf("config.", config, configCalls),
    ...callsOf("barrier.", barrier, barrierCalls),
    ...callsOf("ids.", ids, idAllocatorCalls),
    ...callsOf("tx.", tx, transactionCalls),
    ...callsOf("queue.", queue, { send, sendOp, receive, redrive, deadLetters }),
    ...callsOf("message.", message, messageCalls),
    ...callsOf("leadership.", leadership, { proclaim: leadershipCalls.proclaim }),
    ...callsOf("fenceGate.", fenceGate, fenceGateCalls),
    ...callsOf("compare.", compare, compareCalls),
    ...callsOf("op.", op, opCalls),
    ...Object.entries(relationCalls).flatMap(([relation, { value, number }]) => [
      ...callsOf("value ", compare.value("/a"), { [relation]: value }),
      ...callsOf("number ", compare.version("/a"), { [relation]: number }),
    ]),
  ].filter(({ parameters }) => parameters.length > 0);
});

afterAll(async () => {
  await client.close();
  process.off("unhandledRejection", note);
});

/** Rejects if a call runs far past its timeout, so that the failure identifies the call. */
async function inTime(attempted: Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error("the call does not end")), 20_000);
  });
  await Promise.race([attempted, late]).finally(() => clearTimeout(timer));
}

describe("argument validation of public calls", () => {
  it("every public method validates its arguments", () => {
    expect(methodsOf(client)).toEqual(Object.keys(clientCalls).sort());
    expect(methodsOf(client.quota)).toEqual(Object.keys(quotaCalls).sort());
    expect(methodsOf(client.auth)).toEqual(Object.keys(authCalls).sort());
    expect(methodsOf(lease).filter((name) => !innerOfLease.includes(name))).toEqual(Object.keys(leaseCalls));
    expect(methodsOf(cache)).toEqual([...Object.keys(cacheCalls), "close"].sort());
    expect(methodsOf(discovered)).toEqual([...Object.keys(discoveredServiceCalls), "close"].sort());
    expect(methodsOf(registration)).toEqual(Object.keys(registrationCalls).sort());
    expect(methodsOf(config)).toEqual([...Object.keys(configCalls), "close"].sort());
    expect(methodsOf(tx).filter((name) => !innerOfTransaction.includes(name))).toEqual(
      Object.keys(transactionCalls).sort(),
    );
    expect(methodsOf(queue)).toEqual(Object.keys(queueCalls).sort());
    expect(methodsOf(message)).toEqual([...Object.keys(messageCalls), "json", "text"].sort());
    expect(methodsOf(barrier)).toEqual(Object.keys(barrierCalls));
    expect(methodsOf(ids)).toEqual(Object.keys(idAllocatorCalls));
    expect(methodsOf(lock)).toEqual(["release"]);
    expect(methodsOf(leadership)).toEqual([...Object.keys(leadershipCalls), "release"].sort());
    expect(methodsOf(compare)).toEqual(Object.keys(compareCalls).sort());
    expect(methodsOf(op)).toEqual(Object.keys(opCalls).sort());
    for (const each of [compare.value("/a"), compare.version("/a")]) {
      expect(methodsOf(each)).toEqual(Object.keys(relationCalls).sort());
    }
  });

  it("every public call accepts valid arguments", async () => {
    for (const { name, parameters, method } of calls) {
      const given = sense(name, parameters);
      const returned = Promise.resolve(method(...given)).then(dispose, (error) => error);
      const error = await returned;
      if (error instanceof QuorateError) expect(error.code, error.message).not.toBe("INVALID_ARGUMENT");
    }
    await expectWhole();
  });

  it("every call rejects each invalid argument by name, sends nothing, and leaves the client usable", async () => {
    // Stack traces would take most of the time, and a failure names its call and place.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    onTestFinished(() => {
      Error.stackTraceLimit = stackTraceLimit;
    });
    for (const call of calls) {
      for (const place of placesOf(call.parameters)) {
        // Every validator must reject at least a symbol.
        expect(isRefusedBy(place, Symbol("s")), `${call.name}: ${place.name}`).toBe(true);
        for (const value of nonsense()) await attempt(call, place, value);
        // Validation errors never yield to the event loop, so yield here to let the session send keepalives.
        await new Promise(setImmediate);
      }
    }
    await expectWhole();
  });

  it("every call rejects a surplus argument, reports its position and fields, and sends nothing", async () => {
    for (const { name, parameters, method } of calls) {
      const given = [...sense(name, parameters), { fence: lock, recursive: true }];
      const before = asked();
      const made = Promise.resolve().then(() => method(...given));
      await expect(made.then(dispose), name).rejects.toMatchObject({
        code: "INVALID_ARGUMENT",
        message: expect.stringMatching(
          new RegExp(`: argument ${parameters.length + 1}: .* an object with fence, recursive$`),
        ),
      });
      expect(asked(), `${name} was sent`).toBe(before);
      // A wrapper may pass undefined for surplus parameters.
      await Promise.resolve(method(...sense(name, parameters), undefined)).then(dispose, (error) => {
        if (!(error instanceof QuorateError) || error.code === "INVALID_ARGUMENT") throw error;
      });
    }
    await expectWhole();
  });

  it("every call tolerates randomly generated arguments", async () => {
    const places = calls.flatMap((call) => placesOf(call.parameters).map((place) => ({ call, place })));
    const anything = fc.anything({
      withBigInt: true,
      withMap: true,
      withTypedArray: true,
      withNullPrototype: true,
    });
    await fc.assert(
      fc.property(
        fc.constantFrom(...places),
        fc.oneof(anything, fc.string({ unit: "binary" })),
        async (at, value) => {
          await inTime(attempt(at.call, at.place, value));
          await new Promise(setImmediate);
        },
      ),
      { numRuns: 1_000 },
    );
    await expectWhole();
  });

  it("calls that return no promise throw synchronously on invalid arguments", () => {
    const lazy = ["walk", "history", "watch", "leases", "leaseKeys", "observe", "ids", "saveSnapshot"];
    const sync = [
      "fenceGate.check",
      "compare.",
      "op.",
      "value ",
      "number ",
      "cache.get",
      "cache.index",
      "cache.onChange",
      "config.diff",
      "discovered.",
      "tx.put",
      "tx.delete",
    ];
    const at = calls.filter(
      ({ name }) => lazy.includes(name) || sync.some((prefix) => name.startsWith(prefix)),
    );
    expect(at.length).toBeGreaterThan(20);
    for (const { method } of at) {
      expect(() => method(Symbol("s"))).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
    }
  });

  it("connect rejects invalid arguments", async () => {
    const call: PublicCall = {
      name: "connect",
      parameters: connectCall.parameters,
      method: (...given) => Reflect.apply(connect, undefined, given),
    };
    for (const place of placesOf(call.parameters)) {
      for (const value of nonsense()) {
        // Some values are valid timeouts or signals, with which the call would fail differently.
        if (isRefusedBy(place, value)) await attempt(call, place, value);
      }
    }
    expect(unhandled).toEqual([]);
  });

  it("rejects invalid values in every field of a compare and of an operation", async () => {
    const conditions = [compare.value("/a").equals("1"), compare.lease("/a").lessThan(5)];
    const operations = [
      op.get("/a", { revision: 1 }),
      op.list("/a", { limit: 1 }),
      op.put("/a", "1"),
      op.delete("/a"),
      op.txn({ then: [op.get("/a")] }),
    ];
    const parts: [string, object][] = [
      ...conditions.map((each): [string, object] => ["compares", each]),
      ...operations.map((each): [string, object] => ["then", each]),
    ];
    for (const [branch, part] of parts) {
      for (const field of Object.keys(part)) {
        const before = asked();
        const spec = { [branch]: [{ ...part, [field]: Symbol("s") }] };
        const refused = Promise.resolve().then(() => calls.find(({ name }) => name === "txn")?.method(spec));
        await expect(refused).rejects.toMatchObject({
          code: "INVALID_ARGUMENT",
          message: expect.stringContaining(`spec.${branch}[0].${field}`),
        });
        expect(asked()).toBe(before);
      }
    }
    await expectWhole();
  });
});
