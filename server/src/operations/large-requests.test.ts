import { setImmediate as nextTurn } from "node:timers/promises";
import { beforeEach, describe, expect, it } from "vitest";
import { bounds } from "../bounds.ts";
import { decodeBatch, encodeBatch } from "../codec/command-codec.ts";
import { withCurrentRules } from "../codec/command-format.ts";
import { nodeBounds } from "../node/bounds.ts";
import { HeldHistory } from "../node/maintenance/held-history.ts";
import { Proposals, sessionless } from "../node/requests/proposals.ts";
import type { Command, Range, Txn, TxnOperation } from "../state-machine/index.ts";
import {
  compare,
  compareValue,
  del,
  put,
  range,
  seeded,
  subtreeOf,
  TestMachine,
  txn,
} from "../state-machine/machine.test-support.ts";
import { Limiters } from "./limits/limiters.ts";
import { partialNode } from "./node.test-support.ts";
import { Operations } from "./operations.ts";
import { type Origin, RequestClient } from "./origin.ts";
import { ListCache } from "./reads/list-cache.ts";

const MIB = 1024 * 1024;
const unpaged = { txnOperationsMax: 128, leaseTtlMaxMs: 1_000, isUnpaged: true } as const;

let state: TestMachine;
let operations: Operations;
let limiters: Limiters;
/** One callback per submitted command. Calling it applies the command. */
let submitted: (() => void)[];
/** Runs before the node confirms a read, to simulate catching up. */
let catchUp: () => void;

beforeEach(() => {
  state = new TestMachine();
  submitted = [];
  catchUp = () => undefined;
  limiters = new Limiters({ userRequestsPerSecondMax: 0, userRequestsInFlightMax: 0 }, state);
  operations = new Operations(
    partialNode({
      machine: state.machine,
      submit: (command, done) => void submitted.push(() => done(state.command(command))),
      read: (fresh) => {
        catchUp();
        fresh();
      },
      readAt: (_revision, _waitMs, fresh) => fresh(),
      afterApply: (read) => read(),
      renewLeases: (leases, _isQuestion, done) => done(leases.map(() => 1_000)),
      heldHistory: new HeldHistory(),
      onStop: () => () => undefined,
    }),
  );
});

function clientOf(user = "", onEnd?: (ended: () => void) => void): RequestClient {
  return new RequestClient({ user }, "", limiters.of(user, ""), () => false, onEnd);
}

function run(body: Txn, origin: Partial<Origin> = {}, fence?: Command["fence"]): Promise<unknown> {
  return new Promise((done) => operations.change({ client: clientOf(), ...origin }, body, done, fence));
}

/** Puts two values of 1 MiB and overwrites them; returns a read of the old ones. */
function overwritten(): Range {
  for (const key of ["/big/a", "/big/b"]) state.run(put(key, new Uint8Array(MIB)));
  const { revision } = state.machine;
  for (const key of ["/big/a", "/big/b"]) state.run(put(key, "new"));
  return range("/big/", { end: "/big0", revision });
}

function times<Item>(count: number, item: Item): Item[] {
  return Array.from({ length: count }, () => item);
}

describe("a read-only transaction", () => {
  it.each([undefined, unpaged])(
    "a read-only transaction bypasses the log and returns the same result: %j",
    async (limits) => {
      const random = seeded(53);
      const pick = <Item>(...items: [Item, ...Item[]]): Item =>
        items[Math.floor(random() * items.length)] ?? items[0];
      const key = () => pick("/a", "/a/x", "/a/y", "/a/y/z", "/a-b", "/b");
      const read = (): Range => {
        const common = {
          revision: pick(0, 0, 1, state.machine.revision, state.machine.revision + 1),
          keysOnly: pick(false, true),
        };
        const list =
          limits === undefined
            ? { childrenOf: "/a/", limit: pick(1, 9) }
            : { limit: pick(0, 1), countOnly: pick(false, true) };
        return pick(range(key(), common), range("/a/", { ...common, end: "/a0", ...list }));
      };
      const condition = () => {
        const version = compare(key(), "version", pick("equal", "greater", "less"), pick(0, 1, 2));
        return pick(
          version,
          subtreeOf(version),
          compareValue(key(), "notEqual", "1", pick(undefined, "/b", "")),
        );
      };
      const around = (inner: TxnOperation): Txn => txn([condition()], [read(), inner], [inner, read()]);
      for (let round = 0; round < 100; round += 1) {
        const body = around(around(read()));
        expect(await run(body, { limits })).toEqual(state.run(body));
        state.run(pick<Command["body"]>(put(key(), pick("1", "2")), put(key()), del(key())));
      }
      expect(submitted).toEqual([]);
    },
  );

  it("a read-only transaction reads one revision although the state changes between its steps", async () => {
    for (let at = 0; at < 3_000; at += 1) state.run(put(`/k/${at}`, "old"));
    const body = txn([compareValue("/k/", "equal", "old", "/k0")], [range("/k/999")]);
    const expected = state.run(body);
    const outcome = run(body);
    state.run(put("/k/999", "new"));
    expect(await outcome).toEqual(expected);
  });

  it("a read-only transaction sees writes acknowledged earlier by other nodes", async () => {
    catchUp = () => void state.run(put("/a", "1"));
    expect(await run(txn([compareValue("/a", "equal", "1")], []))).toMatchObject({ succeeded: true });
  });

  it("a read-only transaction checks session, fence and permissions", async () => {
    const body = txn([], [range("/a")]);
    expect(await run(body, { sessionId: 99, sequence: 1 })).toMatchObject({ code: "SESSION_EXPIRED" });
    expect(await run(body, {}, { key: "/lock", token: 1, owner: "firstQueued" })).toMatchObject({
      code: "FENCED",
    });
    state.enableAuth("anna");
    expect(await run(body, { client: clientOf("stranger") })).toMatchObject({ code: "PERMISSION_DENIED" });
  });

  it("a read-only transaction sees the earlier writes of its session", async () => {
    const sessionId = state.session();
    void run(txn([], [put("/a", "1")]), { sessionId, sequence: 1 });
    const outcome = run(txn([compareValue("/a", "equal", "1")], []), { sessionId, sequence: 2 });
    await nextTurn();
    for (const apply of submitted) apply();
    expect(await outcome).toMatchObject({ succeeded: true });
  });

  it("an oversized read-only transaction fails in an unpaged API, and is truncated in a paged one", async () => {
    const body = txn([], times(128, overwritten()));
    expect(await run(body, { limits: unpaged })).toMatchObject({ code: "TOO_LARGE" });
    const cut = { more: true, entries: [{ entry: { valueOmitted: true } }] };
    expect(await run(body)).toMatchObject({ results: [{ more: false }, { more: true }, ...times(126, cut)] });
  });
});

describe("a transaction that writes and reads past revisions", () => {
  function logged(body: Txn): Command {
    const command = withCurrentRules(sessionless(body));
    const [decoded] = decodeBatch(encodeBatch({ origin: 1n, batchId: 1, commands: [command] })).commands;
    if (decoded === undefined) throw new Error("the batch is empty");
    return decoded;
  }

  it("a transaction that reads too much history is rejected before writing, unless an old release has logged it", () => {
    const old = overwritten();
    const txnWithReads = (count: number): Txn => txn([], [put("/w", "1"), txn([], times(count, old))]);
    expect(state.command(logged(txnWithReads(33)))).toMatchObject({
      code: "TOO_LARGE",
    });
    expect(state.text("/w")).toBeUndefined();
    expect(state.command(logged(txnWithReads(31))).kind).toBe("txn");
    expect(state.command(sessionless(txnWithReads(33))).kind).toBe("txn");
  });

  it("a transaction that writes and reads past revisions gets its own log entry", () => {
    const proposals = new Proposals({ origin: 1n, firstBatchId: 1, timeoutMs: 1 });
    const command = logged(txn([], [put("/w"), range("/a", { revision: 1 })]));
    for (const each of [sessionless(put("/a")), command, command]) proposals.collect(each, () => undefined);
    expect(proposals.takeBatches(0)).toHaveLength(3);
  });
});

describe("a long range end", () => {
  it("a range end counts towards the request size", async () => {
    const body = txn([compareValue("/a", "equal", "", "z".repeat(bounds.requestBytesMax))], [put("/a")]);
    expect(await run(body)).toMatchObject({ code: "TOO_LARGE" });
  });

  it("a long range end never produces an oversized log entry or fails other commands", () => {
    const proposals = new Proposals({ origin: 1n, firstBatchId: 1, timeoutMs: 1 });
    const outcomes: unknown[] = [];
    for (const body of [put("/a"), del("/a", { end: "z".repeat(nodeBounds.entryBytesMax) }), put("/b")]) {
      proposals.collect(sessionless(body), (outcome) => outcomes.push(outcome));
    }
    expect(proposals.takeBatches(0).map(({ bytes }) => bytes.length < 100)).toEqual([true, true]);
    expect(outcomes).toMatchObject([{ code: "TOO_LARGE" }]);
  });

  it("a range end counts towards the size of the list cache", () => {
    const kept = new ListCache(5_000);
    const first = range("/a", { end: "y".repeat(2_000) });
    const second = range("/a", { end: "z".repeat(2_000) });
    for (const list of [first, second]) kept.keep(state.machine, list, 1, state.range("/a", list));
    expect([first, second].map((list) => kept.find(state.machine, list, 1) !== undefined)).toEqual([
      false,
      true,
    ]);
  });
});

it("large lists wait until earlier responses were sent, and small ones do not", async () => {
  const value = new Uint8Array(MIB);
  for (let at = 0; at < 48; at += 1) state.run(put(`/big/${at}`, value));
  const ends: (() => void)[] = [];
  const answered: string[] = [];
  const list = (limit: number): void => {
    const client = clientOf("anna", (ended) => ends.push(ended));
    operations.readUnpaged(
      { client },
      range("/big/", { end: "/big0", limit, keysOnly: limit === 1 }),
      (outcome) => answered.push(outcome.kind === "range" ? `${outcome.entries.length} keys` : outcome.code),
    );
  };
  const settle = async (): Promise<void> => {
    for (let turn = 0; turn < 500; turn += 1) await nextTurn();
  };
  for (let call = 0; call < 4; call += 1) list(0);
  await settle();
  list(1);
  await settle();
  expect(answered.splice(0).sort()).toEqual(["1 keys", "48 keys", "48 keys"]);
  for (const end of ends.slice(0, 2)) end();
  await settle();
  expect(answered).toEqual(["48 keys", "48 keys"]);
});
