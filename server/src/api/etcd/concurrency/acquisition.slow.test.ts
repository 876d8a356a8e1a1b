import { status } from "@grpc/grpc-js";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { overloaded } from "../../../node/failure.ts";
import { unlimited } from "../../../operations/limits/limiters.ts";
import type { Operations } from "../../../operations/operations.ts";
import { RequestClient } from "../../../operations/origin.ts";
import type { CommandBody, Range } from "../../../state-machine/index.ts";
import { del, put, TestMachine, txn } from "../../../state-machine/machine.test-support.ts";
import { type Acquired, acquire } from "./acquisition.ts";
import { OwnerQueue } from "./owner-queue.ts";

const [HOLDER, WAITER] = [0xa00, 0xb00];
const shed = overloaded("requests", 1);

/** A store whose requests are executed one at a time, in the order that a test chooses. */
class Store {
  readonly t = new TestMachine();
  readonly pending: (() => void)[] = [];
  isOverloaded = false;
  shedsWrites = false;
  readonly #operations: Operations;
  readonly #queue: OwnerQueue;
  #watches: { readonly key: string; readonly wake: () => void }[] = [];

  constructor() {
    for (const lease of [HOLDER, WAITER]) this.t.run({ kind: "grant", ttlMs: 1, lease, session: false });
    this.t.run(put("/l/a00", "", { lease: HOLDER }));
    this.#operations = {
      change: (_origin: unknown, body: CommandBody, done: (result: object) => void) =>
        this.pending.push(() => done(this.isOverloaded || this.shedsWrites ? shed : this.t.run(body))),
      readUnpaged: (_origin: unknown, range: Range, done: (result: unknown) => void) =>
        this.pending.push(() => {
          const result = this.isOverloaded ? shed : this.t.run(txn([], [range]));
          done(result.kind === "txn" ? result.results[0] : result);
        }),
      timeToLive: (_origin: unknown, { lease }: { lease: number }, done: (state: object) => void) =>
        done({ kind: "lease", lease: this.t.machine.leaseInfo(lease) }),
      nextChange: ({ key }: { key: string }) =>
        new Promise<void>((wake) => this.#watches.push({ key, wake })),
    } as unknown as Operations;
    this.#queue = new OwnerQueue(this.#operations);
  }

  lock(lease: number) {
    const call: { isGone: boolean; outcome?: Acquired | Error } = { isGone: false };
    const client = new RequestClient({ user: "" }, "127.0.0.1:1", unlimited, () => call.isGone);
    const settle = (outcome: Acquired | Error): void => void Object.assign(call, { outcome });
    acquire(this.#operations, this.#queue, { name: "/l", lease, value: undefined, client }).then(
      settle,
      settle,
    );
    return call;
  }

  has(key: string): boolean {
    return this.t.text(key) !== undefined;
  }

  /** Executes one pending request, and wakes the watches of deleted keys. */
  async step(choice = 0): Promise<void> {
    this.pending.splice(choice % Math.max(1, this.pending.length), 1)[0]?.();
    await new Promise(setImmediate);
    const due = this.#watches.filter(({ key }) => !this.has(key));
    this.#watches = this.#watches.filter(({ key }) => this.has(key));
    for (const { wake } of due) wake();
    await new Promise(setImmediate);
  }

  async settle(): Promise<void> {
    do await this.step();
    while (this.pending.length > 0);
  }
}

describe("a Lock call", () => {
  it("a granted Lock call keeps its lock in any interleaving with cancelled calls of the same lease", async () => {
    const choices = fc.array(fc.nat(5), { minLength: 16, maxLength: 16 });
    await fc.assert(
      fc.property(choices, fc.nat(7), fc.nat(7), fc.nat(15), async (order, cancel, later, release) => {
        const store = new Store();
        const first = store.lock(WAITER);
        let retry: typeof first | undefined;
        for (const [at, choice] of order.entries()) {
          if (at === cancel) retry = store.lock(WAITER);
          // The node of the first call may notice the cancellation long after the retry has begun.
          if (at === cancel + later) first.isGone = true;
          if (at === release) store.t.run(del("/l/a00"));
          await store.step(choice);
        }
        await store.settle();
        if (retry?.outcome instanceof Error) {
          // The cancelled call wrote the entry last, and removed it.
          expect(retry.outcome).toMatchObject({ code: status.UNAVAILABLE });
          retry = store.lock(WAITER);
          await store.settle();
        }
        const result = store.t.run(put("/x"), {
          key: "/l",
          token: retry?.outcome !== undefined && "key" in retry.outcome ? retry.outcome.createRevision : 0,
          owner: "firstContender",
        });
        expect(result.kind).toBe("put");
      }),
      { numRuns: 300, seed: 1 },
    );
  });

  it("a Lock call leaves the queue when it and its retry are cancelled", async () => {
    const store = new Store();
    const calls = [store.lock(WAITER), store.lock(WAITER)];
    await store.settle();
    for (const call of calls) call.isGone = true;
    store.t.run(del("/l/a00"));
    await store.settle();
    expect(calls.map(({ outcome }) => outcome)).toMatchObject([{ code: "CANCELLED" }, { code: "CANCELLED" }]);
    expect(store.has("/l/b00")).toBe(false);
  });

  it("a cancelled Lock call does not release a lock that its lease already held", async () => {
    const store = new Store();
    const again = store.lock(HOLDER);
    again.isGone = true;
    await store.settle();
    expect([again.outcome, store.has("/l/a00")]).toMatchObject([{ code: "CANCELLED" }, true]);
  });

  it("a Lock call does not recreate its entry after Unlock", async () => {
    const store = new Store();
    const abandoned = store.lock(WAITER);
    await store.settle();
    for (const key of ["/l/b00", "/l/a00"]) store.t.run(del(key));
    await store.settle();
    expect([abandoned.outcome, store.has("/l/b00")]).toMatchObject([{ code: status.UNAVAILABLE }, false]);
  });

  it("a Lock call fails if its lease expires while it waits", async () => {
    const store = new Store();
    const call = store.lock(WAITER);
    await store.settle();
    for (const lease of [WAITER, HOLDER]) store.t.run({ kind: "revoke", lease });
    await store.settle();
    expect(call.outcome).toMatchObject({ code: "SESSION_EXPIRED" });
  });
});

describe("a Lock call during an overload", () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout"] }));
  afterEach(() => void vi.useRealTimers());

  async function pass(store: Store, seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      vi.advanceTimersByTime(1_000);
      await store.settle();
    }
  }

  async function overloadedWaiter() {
    const store = new Store();
    const call = store.lock(WAITER);
    await store.settle();
    store.isOverloaded = true;
    store.t.run(del("/l/a00"));
    return { store, call };
  }

  it("a waiting Lock call acquires the lock after an overload ends", async () => {
    const { store, call } = await overloadedWaiter();
    await pass(store, 60);
    store.isOverloaded = false;
    await pass(store, 1);
    expect(call.outcome).toMatchObject({ key: "/l/b00" });
  });

  it.each([WAITER, 0])(
    "a Lock call with lease %i enters the queue once writes are accepted again",
    async (lease) => {
      const store = new Store();
      store.t.run(del("/l/a00"));
      store.shedsWrites = true;
      const call = store.lock(lease);
      await pass(store, 5);
      store.shedsWrites = false;
      await pass(store, 1);
      expect(call.outcome).toHaveProperty("createRevision");
    },
  );

  it("a Lock call cancelled while its write is shed never enters the queue", async () => {
    const store = new Store();
    store.shedsWrites = true;
    const call = store.lock(WAITER);
    await pass(store, 5);
    call.isGone = true;
    store.shedsWrites = false;
    await pass(store, 1);
    expect([call.outcome, store.has("/l/b00")]).toMatchObject([{ code: "CANCELLED" }, false]);
  });

  it("after an overload, a Lock call rewrites a queue entry that another call with the same lease wrote last", async () => {
    const store = new Store();
    const [first] = [store.lock(WAITER), store.lock(WAITER)];
    await store.settle();
    store.shedsWrites = true;
    store.t.run(del("/l/a00"));
    await pass(store, 5);
    expect(first.outcome).toBeUndefined();
    store.shedsWrites = false;
    await pass(store, 1);
    expect(first.outcome).toMatchObject({ key: "/l/b00" });
  });

  it("a cancelled Lock call leaves the queue, however long an overload lasts", async () => {
    const { store, call } = await overloadedWaiter();
    call.isGone = true;
    await pass(store, 60);
    expect([call.outcome, store.has("/l/b00")]).toMatchObject([{ code: "CANCELLED" }, true]);
    store.isOverloaded = false;
    await pass(store, 1);
    expect(store.has("/l/b00")).toBe(false);
  });
});
