import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { compare } from "../../kv/compare.ts";
import { op } from "../../kv/op.ts";
import type { Message } from "./message.ts";
import type { ConsumeFailure } from "./options.ts";

steadyClock();

const path = "/queues/mail";
const { startNode, open } = scriptedCluster();

const keys = (node: ScriptedNode): string[] => [...node.store.entries.keys()];

describe("a message queue", () => {
  it("delivers messages by priority and then in order, and deletes acknowledged ones", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    await mail.send("1");
    await mail.send("2");
    await mail.send("urgent", { priority: 9 });
    const order: string[] = [];
    for (let i = 0; i < 3; i += 1) {
      const message = await mail.receive();
      order.push(`${message.text()} ${message.priority} ${message.attempt}`);
      await message.done();
      expect(message.signal.aborted).toBe(true);
      await expect(message.done()).rejects.toMatchObject({ code: "FENCED" });
    }
    expect(order).toEqual(["urgent 9 1", "1 0 1", "2 0 1"]);
    expect(keys(node)).toEqual([]);
  });

  it("sendOp() in a guarded transaction enqueues once despite retries", async () => {
    const node = await startNode();
    const client = await open(node);
    const mail = client.queue(path);
    const order = {
      compares: [compare.version("/orders/7").equals(0)],
      then: [op.put("/orders/7", "new"), mail.sendOp("order 7", { priority: 3 })],
    };
    expect([(await client.txn(order)).succeeded, (await client.txn(order)).succeeded]).toEqual([true, false]);
    await client.transact(async (tx) => {
      if ((await tx.get("/orders/7"))?.text() === "new") tx.add(mail.sendOp("later"));
      tx.put("/orders/7", "told");
    });
    expect(await mail.count()).toEqual({ ready: 2, delayed: 0, taken: 0, dead: 0 });
    const message = await mail.receive();
    expect([message.text(), message.priority]).toEqual(["order 7", 3]);
  });

  it("preserves the order of concurrent sends, starting with the first", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    const texts = Array.from({ length: 50 }, (_, number) => `${number}`);
    await Promise.all(texts.map((text) => mail.send(text)));
    const inStore = [...node.store.entries.values()].map(({ text }) => text);
    expect(inStore).toEqual(texts);
  });

  it("waiting receivers share one scan of the queue and claim different messages", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    const count = 40;
    await Promise.all(Array.from({ length: count }, () => mail.send("")));
    let [looks, claims] = [0, 0];
    node.onOperation = ({ operation }) => {
      if (operation.case === "list") looks += 1;
      if (operation.case === "txn") claims += 1;
      return { kind: "serve" };
    };
    const messages = await Promise.all(Array.from({ length: count }, () => mail.receive()));
    expect(new Set(messages.map((message) => message.path)).size).toBe(count);
    expect(claims).toBe(count);
    expect(looks).toBeLessThan(count / 2);
  });

  it("delivers a message to one waiting receiver at a time", async () => {
    const node = await startNode();
    const [one, two] = [(await open(node)).queue(path), (await open(node)).queue(path)];
    const both = [one.receive(), two.receive()];
    await eventually(() => node.watches.creates.length === 2);
    await one.send("a");
    const first = await Promise.race(both);
    await expect(two.receive({ timeoutMs: 50 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    await one.send("b");
    const texts = (await Promise.all(both)).map((message) => message.text());
    expect(texts.sort()).toEqual(["a", "b"]);
    expect(first.text()).toBe("a");
  });

  it("consume() does not start work under an already aborted signal", async () => {
    const client = await open(await startNode());
    // One response serves all waiting consumers, so one of them may stop another just as it gets a message.
    for (let count = 2; count < 12; count += 1) {
      const mail = client.queue(`${path}/${count}`);
      await Promise.all(Array.from({ length: 12 }, () => mail.send("")));
      const stop = new AbortController();
      let begun = 0;
      const work = (): void => {
        begun += 1;
        if (begun === count) stop.abort();
      };
      await mail.consume(work, { signal: stop.signal, concurrency: 6 });
      expect(begun).toBe(count);
    }
  });

  it("redelivers a message whose receiver died, and fences that receiver's writes", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const [client, other] = [await open(node), await open(node)];
    await other.queue(path).send("a");
    const message = await client.queue(path).receive();
    const next = other.queue(path).receive();
    await node.store.endLease(client.sessionId);
    node.breakSessions();
    const again = await next;
    expect([again.text(), again.attempt]).toEqual(["a", 2]);
    expect(again.token).toBeGreaterThan(message.token);
    await eventually(() => message.signal.aborted);
    await expect(other.put("/late", "1", { fence: message })).rejects.toMatchObject({ code: "FENCED" });
    await other.put("/now", "1", { fence: again });
    await expect(message.done()).rejects.toThrow();
    await again.done();
    expect(keys(node)).toEqual(["/now"]);
  });

  it("delivers delayed and retried messages after their delay", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    const sentMs = Date.now();
    await mail.send("later", { delayMs: 80 });
    const message = await mail.receive();
    expect(Date.now() - sentMs).toBeGreaterThanOrEqual(80);
    const retriedMs = Date.now();
    await message.retry({ delayMs: 60 });
    {
      await using again = await mail.receive();
      expect(Date.now() - retriedMs).toBeGreaterThanOrEqual(60);
      expect([again.text(), again.attempt]).toEqual(["later", 2]);
    }
    expect((await mail.receive()).attempt).toBe(3);
  });

  it("keeps the retry delay if a message is disposed while its retry is in flight", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    await mail.send("later");
    const putBack = async (): Promise<void> => {
      await using message = await mail.receive();
      return message.retry({ delayMs: 60_000 });
    };
    await putBack();
    expect(await mail.count()).toEqual({ ready: 0, delayed: 1, taken: 0, dead: 0 });
  });

  it("delivers a delayed message on time regardless of the sender's clock", async () => {
    const node = await startNode();
    const hourMs = 3_600_000;
    node.clockAheadMs = hourMs;
    const mail = (await open(node)).queue(path);
    const sent = await mail.send("later", { delayMs: 80 });
    const dueMs = Number(/later-([0-9]+)/.exec(sent.path)?.[1]);
    expect(Math.abs(dueMs - Date.now() - hourMs)).toBeLessThan(hourMs / 2);
    expect((await mail.receive()).text()).toBe("later");
  });

  it("moves a repeatedly failing message to the dead letters, from where it can be redriven", async () => {
    const node = await startNode();
    const client = await open(node);
    const mail = client.queue(path, { attemptsMax: 2 });
    await mail.send("poison");
    const attempts: number[] = [];
    const stop = new AbortController();
    const fail = (_signal: AbortSignal, message: Message): never => {
      attempts.push(message.attempt);
      throw new Error("cannot read it");
    };
    const told: string[] = [];
    const onFailure = ({ error, value, attempt }: ConsumeFailure): void =>
      void told.push(`${attempt} ${Buffer.from(value)} ${error}`);
    const failing = { retryDelayMs: 5, onFailure };
    const consuming = mail.consume(fail, { signal: stop.signal, concurrency: 2, ...failing });
    await eventually(() => keys(node).some((key) => key.endsWith("/reason")));
    stop.abort();
    await consuming;
    expect(attempts).toEqual([1, 2]);
    expect(told).toEqual(["1 poison Error: cannot read it", "2 poison Error: cannot read it"]);
    const [letter, reason] = [...node.store.entries.values()].map(({ text }) => text);
    expect([letter, reason]).toEqual(["poison", "Error"]);
    expect(await mail.redrive()).toBe(1);
    expect((await mail.receive()).attempt).toBe(1);
  });

  it("counts waiting, claimed and dead messages", async () => {
    const node = await startNode();
    const client = await open(node);
    const mail = client.queue(path, { attemptsMax: 1 });
    expect(await mail.count()).toEqual({ ready: 0, delayed: 0, taken: 0, dead: 0 });
    for (const text of ["1", "2", "3", "4"]) await mail.send(text);
    await mail.send("later", { delayMs: 60_000 });
    await (await mail.receive()).retry({ reason: "no" });
    const taken = await mail.receive();
    expect(await mail.count()).toEqual({ ready: 2, delayed: 1, taken: 1, dead: 1 });
    await taken.done();
    expect(await mail.count()).toEqual({ ready: 2, delayed: 1, taken: 0, dead: 1 });
  });

  it("redrives dead letters with their original priorities", async () => {
    const node = await startNode();
    const client = await open(node);
    const mail = client.queue(path, { attemptsMax: 2 });
    // One message becomes a dead letter directly, and the other after having been delayed.
    await mail.send("5", { priority: 5 });
    for (let attempt = 1; attempt <= 2; attempt += 1) await (await mail.receive()).retry({ delayMs: 1 });
    await mail.send("7", { priority: 7 });
    await (await client.queue(path, { attemptsMax: 1 }).receive()).retry();
    await client.put(`${path}/dead/by-hand`, "0");
    expect(await mail.redrive()).toBe(3);
    const delivered: string[] = [];
    for (let count = 0; count < 3; count += 1) {
      const message = await mail.receive();
      delivered.push(`${message.text()} ${message.priority}`);
      await message.done();
    }
    expect(delivered).toEqual(["7 7", "5 5", "0 0"]);
  });

  it("redelivers a message whose outcome could not be reported", async () => {
    expectWarnings("JOB_FAILED");
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    await mail.send("a");
    let refused = 0;
    node.onOperation = ({ operation }) => {
      const isRetry = operation.case === "txn" && operation.value.then[0]?.operation.case === "delete";
      if (!isRetry || refused > 0) return { kind: "serve" };
      refused += 1;
      return { kind: "answer", code: ErrorCode.SPACE_EXCEEDED };
    };
    const stop = new AbortController();
    const attempts: number[] = [];
    const work = (_signal: AbortSignal, { attempt }: Message): void => {
      if (attempts.push(attempt) === 1) throw new Error("try it again");
      stop.abort();
    };
    await mail.consume(work, { signal: stop.signal });
    expect([attempts, refused, keys(node)]).toEqual([[1, 2], 1, []]);
  });

  it("counts deliveries to receivers that died without reporting an outcome", async () => {
    const node = await startNode();
    await (await open(node)).queue(path).send("deadly");
    for (let i = 0; i < 2; i += 1) {
      const client = await open(node);
      const { key } = await client.queue(path, { attemptsMax: 2 }).receive();
      // All that the cluster sees of a death is that the claim ends.
      await client.delete(key, { recursive: true });
    }
    const mail = (await open(node)).queue(path, { attemptsMax: 2 });
    const stop = new AbortController();
    const given = mail.receive({ signal: stop.signal }).catch((error: unknown) => error);
    await eventually(() => keys(node).some((key) => key.includes("/dead/")) && keys(node).length === 2);
    stop.abort();
    expect(await given).toBeInstanceOf(Error);
    expect(keys(node)[0]).toMatch(/^\/queues\/mail\/dead\//);
  });

  it("consume() runs until aborted, and finishes the work in progress first", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    for (const text of ["1", "2", "3"]) await mail.send(text);
    await expect(mail.consume(JSON.parse('"x"'))).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    const stop = new AbortController();
    const done: string[] = [];
    const work = async (signal: AbortSignal, message: Message): Promise<void> => {
      if (message.text() === "2") stop.abort();
      await new Promise((resolve) => setTimeout(resolve, 10));
      done.push(`${message.text()} ${signal.aborted}`);
    };
    await mail.consume(work, { signal: stop.signal });
    expect(done).toEqual(["1 false", "2 false"]);
    expect(keys(node)).toHaveLength(1);
  });

  it.each([
    ["returns", { ready: 0, delayed: 0 }],
    ["throws", { ready: 0, delayed: 1 }],
  ])(
    "a consumer stopped during an outage still settles its message after recovery (its handler %s)",
    async (end, left) => {
      if (end === "throws") expectWarnings("JOB_FAILED");
      const node = await startNode();
      const mail = (await open(node, { requestTimeoutMs: 300 })).queue(path);
      await mail.send("1", { timeoutMs: 15_000 });
      const stop = new AbortController();
      const work = (): void => {
        node.onOperation = () => {
          stop.abort();
          return { kind: "answer", code: ErrorCode.NO_QUORUM };
        };
        if (end === "throws") throw new Error("later");
      };
      await mail.consume(work, { signal: stop.signal, retryDelayMs: 60_000 });
      node.onOperation = () => ({ kind: "serve" });
      await eventually(() => !keys(node).some((key) => key.includes("/claim/")));
      expect(await mail.count({ timeoutMs: 15_000 })).toMatchObject(left);
    },
  );

  it("delivers a due delayed message before others of the same priority", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    await mail.send("plain");
    await mail.send("delayed", { delayMs: 1 });
    await mail.send("urgent", { priority: 1 });
    while ((await mail.count()).delayed > 0) await setImmediate();
    const order: string[] = [];
    await mail.consume((_, message) => order.push(message.text()), { countMax: 3 });
    expect(order).toEqual(["urgent", "delayed", "plain"]);
  });

  it("consume() continues after any error from its work", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path, { attemptsMax: 1 });
    const unspeakable = Object.create(null);
    for (const thrown of ["half \ud83d", unspeakable, "x".repeat(2_000_000), "last"]) {
      await mail.send("1");
      const stop = new AbortController();
      await mail.consume(() => Promise.reject(thrown), {
        signal: stop.signal,
        onFailure: () => stop.abort(),
      });
    }
    const reasons = keys(node).filter((key) => key.endsWith("/reason"));
    expect(reasons).toHaveLength(4);
  });

  it("keeps all consumers running if some are rejected after one has received a message", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    const stop = new AbortController();
    const running = new Set<string>();
    const work = async (signal: AbortSignal, message: Message): Promise<void> => {
      if (message.text() === "first") return;
      running.add(message.text());
      await eventually(() => signal.aborted);
    };
    const consumed = mail.consume(work, { signal: stop.signal, concurrency: 2 });
    await mail.send("first");
    await eventually(() => keys(node).length === 0);
    let refusals = 0;
    node.onOperation = ({ operation }) => {
      if (operation.case !== "txn") return { kind: "serve" };
      refusals += 1;
      return { kind: "answer", code: ErrorCode.QUOTA_EXCEEDED };
    };
    await Promise.all([mail.send("2"), mail.send("3")]);
    await eventually(() => refusals >= 4);
    node.onOperation = () => ({ kind: "serve" });
    await eventually(() => running.size === 2);
    stop.abort();
    await consumed;
  });

  it("consume() stops after countMax messages and claims no more", async () => {
    expectWarnings("JOB_FAILED");
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    for (const text of ["1", "2", "3", "4"]) await mail.send(text);
    const texts: string[] = [];
    const work = async (_: AbortSignal, message: Message): Promise<void> => {
      texts.push(message.text());
      await setImmediate();
      if (message.text() === "1" && message.attempt === 1) throw new Error("not yet");
    };
    await mail.consume(work, { countMax: 3, concurrency: 2, retryDelayMs: 1 });
    expect(texts).toHaveLength(4);
    const { ready, delayed, taken, dead } = await mail.count();
    expect([ready + delayed, taken, dead]).toEqual([1, 0, 0]);
  });

  it("consume() accepts the outcome that its work has reported", async () => {
    const mail = (await open(await startNode())).queue(path);
    for (const text of ["1", "2"]) await mail.send(text);
    const deliveries: string[] = [];
    const work = async (_: AbortSignal, message: Message): Promise<void> => {
      deliveries.push(message.text());
      await (deliveries.length === 1 ? message.retry() : message.done());
    };
    const signal = AbortSignal.timeout(10_000);
    await mail.consume(work, { countMax: 2, signal });
    expect([signal.aborted, deliveries.sort()]).toEqual([false, ["1", "1", "2"]]);
  });

  it.each([
    ["an error", () => new Error("no receipt"), 1],
    ["the reason of its signal", (signal: AbortSignal) => signal.reason, 0],
  ])(
    "consume() counts a message whose work acknowledges it, and then throws %s",
    async (_, errorOf, failures) => {
      const mail = (await open(await startNode())).queue(path);
      for (const text of ["1", "2"]) await mail.send(text);
      const seen = { deliveries: 0, failures: 0 };
      const work = async (signal: AbortSignal, message: Message): Promise<void> => {
        seen.deliveries += 1;
        await message.done();
        if (seen.deliveries === 1) throw errorOf(signal);
      };
      const onFailure = (): void => {
        seen.failures += 1;
      };
      await mail.consume(work, { countMax: 1, onFailure });
      expect(seen).toEqual({ deliveries: 1, failures });
    },
  );

  it("consume() counts a message whose work does not await its acknowledgement", async () => {
    const mail = (await open(await startNode())).queue(path);
    for (const text of ["1", "2"]) await mail.send(text);
    await mail.consume((_, message) => void message.done(), {
      countMax: 1,
      signal: AbortSignal.timeout(5_000),
    });
    expect((await mail.count()).ready).toBe(1);
  });

  it("consume() keeps a message whose work does not await its retry", async () => {
    const node = await startNode();
    await (await open(node)).queue(path).send("1");
    // A new client must first ask for the cluster's time.
    const mail = (await open(node)).queue(path);
    const stop = new AbortController();
    let retried: Promise<void> | undefined;
    const work = (_: AbortSignal, message: Message): void => {
      retried = message.retry({ delayMs: 60_000 }).finally(() => stop.abort());
    };
    await mail.consume(work, { signal: stop.signal });
    await retried;
    expect((await mail.count()).delayed).toBe(1);
  });

  it("consume() keeps a message whose work ignores the failure of its retry", async () => {
    const mail = (await open(await startNode())).queue(path);
    await mail.send("1");
    const attempts: number[] = [];
    const work = async (_: AbortSignal, message: Message): Promise<void> => {
      if (attempts.push(message.attempt) > 1) return;
      try {
        await message.retry({ delayMs: Number.NaN });
      } catch {}
    };
    await mail.consume(work, { countMax: 1 });
    expect(attempts).toEqual([1, 2]);
  });

  it("work that stops because of an abort does not count as failed", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path);
    await mail.send("1");
    const stop = new AbortController();
    const failures: ConsumeFailure[] = [];
    const work = (signal: AbortSignal): void => {
      stop.abort();
      signal.throwIfAborted();
    };
    await mail.consume(work, {
      signal: stop.signal,
      drainMs: 0,
      onFailure: (failure) => failures.push(failure),
    });
    expect(failures).toEqual([]);
    expect((await mail.receive({ timeoutMs: 500 })).text()).toBe("1");
  });

  it("send() waits for its full timeout while the queue length cannot be read", async () => {
    const node = await startNode();
    const client = await open(node, { requestTimeoutMs: 600 });
    const mail = client.queue(path);
    node.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
    await expect(mail.send("1")).rejects.toMatchObject({ code: "NO_QUORUM" });
    const sent = mail.send("2", { timeoutMs: 15_000 });
    // Wait longer than the request timeout.
    await new Promise((resolve) => setTimeout(resolve, 700));
    node.onOperation = () => ({ kind: "serve" });
    expect(await sent).toMatchObject({ path: expect.stringContaining(path) });
  });

  it("cancelled receives leave no message locked and do not count as deliveries", async () => {
    const node = await startNode();
    const mail = (await open(node)).queue(path, { attemptsMax: 2 });
    await mail.send("a");
    for (let count = 0; count < 4; count += 1) {
      const giveUp = new AbortController();
      node.onOperation = ({ operation }) => {
        if (operation.case === "txn") giveUp.abort();
        return { kind: "serve" };
      };
      await expect(mail.receive({ signal: giveUp.signal })).rejects.toMatchObject({ code: "CANCELLED" });
      await eventually(() => !keys(node).some((key) => key.includes("/claim/")));
    }
    const message = await mail.receive();
    expect([message.text(), message.attempt]).toEqual(["a", 1]);
  });
});

describe("a shutdown", () => {
  const hang = async (signal: AbortSignal): Promise<void> => {
    if (!signal.aborted) await once(signal, "abort");
    signal.throwIfAborted();
  };

  /** Each starts to work on a message, interrupts that, and resolves with the message's `attempt`. */
  const interrupt = {
    async signal(_client, queue, work = hang) {
      const [stop, attempts] = [new AbortController(), []];
      const start = (signal, { attempt }) => {
        attempts.push(attempt);
        stop.abort();
        return work(signal);
      };
      await queue.consume(start, { signal: stop.signal, drainMs: 0, onFailure: () => undefined });
      return attempts[0];
    },
    returning: (client, queue) => interrupt.signal(client, queue, async () => undefined),
    ownError: (client, queue) => interrupt.signal(client, queue, () => Promise.reject(new Error("stopping"))),
    async closeAfterReceive(client, queue) {
      const { attempt } = await queue.receive();
      await client.close();
      return attempt;
    },
    async close(client, queue) {
      const started = Promise.withResolvers<number>();
      const start = (signal, { attempt }) => {
        started.resolve(attempt);
        return hang(signal);
      };
      const consuming = queue.consume(start, { drainMs: 1 });
      await started.promise;
      await Promise.all([client.close(), consuming]);
      return started.promise;
    },
  };

  async function queueWithMessage(attemptsMax: number) {
    const node = await startNode();
    const client = await open(node);
    const mail = client.queue(path, { attemptsMax });
    await mail.send("long job");
    const interruptBy = async (how: string) => {
      const other = await open(node);
      return interrupt[how](other, other.queue(path, { attemptsMax }));
    };
    /** Shows that the message is not delivered again, and returns the reason in its dead letter. */
    const reasonOfDeath = async () => {
      await mail.send("next");
      expect((await mail.receive()).text()).toBe("next");
      return (await client.list(`${path}/dead`, { recursive: true })).nodes.at(-1)?.entry?.text();
    };
    return { client, mail, interruptBy, reasonOfDeath };
  }

  it.each(Object.keys(interrupt))(
    "by %s raises `attempt`, but does not count against the limit",
    async (how) => {
      const { mail, interruptBy } = await queueWithMessage(2);
      for (const attempt of [1, 2, 3]) expect(await interruptBy(how)).toBe(attempt);
      await (await mail.receive()).retry();
      expect(await interruptBy(how)).toBe(5);
      expect(await mail.count()).toMatchObject({ dead: 0 });
      await (await mail.receive()).retry();
      expect(await mail.count()).toMatchObject({ dead: 1 });
    },
  );

  it("is free only ten times for one message, also across a retry", async () => {
    const { mail, interruptBy, reasonOfDeath } = await queueWithMessage(3);
    for (let count = 0; count < 6; count += 1) await interruptBy("signal");
    await (await mail.receive()).retry();
    for (let attempt = 8; attempt <= 13; attempt += 1) expect(await interruptBy("signal")).toBe(attempt);
    expect(await reasonOfDeath()).toBe("the consumer was shut down");
  });

  it.each(["signal", "close"])("by %s never repeats work with attemptsMax 1", async (how) => {
    const { interruptBy, reasonOfDeath } = await queueWithMessage(1);
    await interruptBy(how);
    expect(await reasonOfDeath()).toBe("the consumer was shut down");
  });

  it("does not lengthen the delay after a failure", async () => {
    expectWarnings("JOB_FAILED");
    const { client, mail, interruptBy } = await queueWithMessage(2);
    for (let count = 0; count < 6; count += 1) await interruptBy("signal");
    const stop = new AbortController();
    const fail = () => Promise.reject(new Error("failed"));
    const consuming = mail.consume(fail, { signal: stop.signal, retryDelayMs: 600_000 });
    await eventually(async () => (await mail.count()).delayed === 1);
    stop.abort();
    await consuming;
    const [lane] = (await client.list(`${path}/messages`)).nodes;
    expect(Number(/later-(\d+)/.exec(lane.path)?.[1]) - Date.now()).toBeLessThan(1_200_000);
  });

  it("does not include the loss of an enclosing lock", async () => {
    const { client, mail, reasonOfDeath } = await queueWithMessage(2);
    for (let count = 0; count < 2; count += 1) {
      const consume = (signal, lock) =>
        mail.consume((stop) => client.delete(lock.path, { fence: null }).then(() => hang(stop)), { signal });
      await expect(client.withLock("/worker", consume)).rejects.toMatchObject({ code: "FENCED" });
    }
    expect(await reasonOfDeath()).toBe("no receiver reported an outcome");
  });
});

it("names the limit of one message for each queue and priority in a transaction", async () => {
  const client = await open(await startNode());
  const mail = client.queue(path);
  const then = [mail.sendOp("a"), mail.sendOp("b", { priority: 1 })];
  await expect(client.txn({ then: [...then, mail.sendOp("c")] })).rejects.toThrow(
    "one message for each queue",
  );
  await client.txn({ then });
  expect(await mail.count()).toMatchObject({ ready: 2 });
});
