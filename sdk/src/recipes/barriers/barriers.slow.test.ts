import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { connect } from "../../client/connect.ts";
import type { Quorate } from "../../client/quorate.ts";
import type { Barrier } from "./barrier.ts";

steadyClock();

const { startNode } = scriptedCluster();

let node: ScriptedNode;
const clients: Quorate[] = [];

beforeEach(async () => {
  node = await startNode();
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
});

async function open(count = 1): Promise<Quorate[]> {
  const opened = await Promise.all(Array.from({ length: count }, () => connect(node.endpoint)));
  clients.push(...opened);
  return opened;
}

async function one(): Promise<Quorate> {
  const [client] = await open();
  if (client === undefined) throw new Error("no client");
  return client;
}

const entries = (key: string): string[] =>
  [...node.store.entries.keys()].filter((path) => path.startsWith(`${key}/`));

/** Tracks whether and how a promise has settled. */
function state(promise: Promise<unknown>): { done: boolean } {
  const seen = { done: false };
  promise.then(
    () => {
      seen.done = true;
    },
    () => undefined,
  );
  return seen;
}

const aMoment = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 80));

describe("until", () => {
  it("until() resolves immediately if the condition holds, or with the entry that satisfies it", async () => {
    const client = await one();
    expect(await client.until("/gate", (entry) => entry === undefined)).toBeUndefined();
    const open = client.until("/gate", (entry) => entry?.text() === "open");
    for (const text of ["shut", "open", "shut"]) await client.put("/gate", text);
    expect((await open)?.text()).toBe("open");
  });

  it("until() wakes all waiters when a barrier key is removed", async () => {
    const parties = await open(5);
    await parties[0]?.put("/gate", "");
    const waiting = parties.map((each) => each.until("/gate", (entry) => entry === undefined));
    const states = waiting.map(state);
    await aMoment();
    expect(states.some(({ done }) => done)).toBe(false);
    await parties[0]?.delete("/gate");
    await Promise.all(waiting);
  });

  it("until() ignores another key with the same prefix", async () => {
    const client = await one();
    await client.put("/gate", "");
    await client.put("/gate-2", "");
    await client.put("/gate/below", "");
    const waiting = client.until("/gate", (entry) => entry === undefined);
    const seen = state(waiting);
    await client.delete("/gate-2");
    await client.delete("/gate/below");
    await aMoment();
    expect(seen.done).toBe(false);
    await client.delete("/gate");
    await waiting;
  });

  it("until() continues after missed changes are compacted", async () => {
    const client = await one();
    await client.put("/gate", "");
    const waiting = client.until("/gate", (entry) => entry === undefined);
    await eventually(() => node.watches.count > 0);
    await node.store.delete("/gate");
    node.watches.end(ErrorCode.COMPACTED);
    await waiting;
  });

  it("until() rejects a condition that returns a promise", async () => {
    const client = await one();
    const later = (): boolean => Object(Promise.reject(new Error("no")));
    await expect(client.until("/gate", later)).rejects.toThrow("it must be synchronous");
  });

  it("until() honours its options and propagates an error from its condition", async () => {
    const client = await one();
    const never = (): boolean => false;
    await expect(client.until("/gate", never, { timeoutMs: 30 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
      message: "until /gate: the condition did not hold within 30 ms",
    });
    const reason = new Error("enough");
    await expect(client.until("/gate", never, { signal: AbortSignal.abort(reason) })).rejects.toMatchObject({
      code: "CANCELLED",
      cause: reason,
    });
    const wrong = (): never => {
      throw reason;
    };
    await expect(client.until("/gate", wrong)).rejects.toBe(reason);
    await eventually(() => node.watches.count === 0);
  });
});

describe("a barrier", () => {
  it("a barrier blocks all parties until the last arrives, then releases them all", async () => {
    const [first, second, third] = await open(3);
    const entering = [first, second].map(
      (each) => each?.barrier("/b", 3) ?? Promise.reject(new Error("no client")),
    );
    const states = entering.map(state);
    await aMoment();
    expect(states.map(({ done }) => done)).toEqual([false, false]);
    const last = third?.barrier("/b", 3);
    await eventually(() => states.every(({ done }) => done));
    const rounds = await Promise.all([...entering, last]);
    expect(new Set(rounds.map((each) => each?.round)).size).toBe(1);
  });

  it("a barrier counts each party once, and defers extra parties to the next round", async () => {
    const parties = await open(5);
    const entered: Barrier[] = [];
    const entering = parties.map((each) => each.barrier("/b", 2).then((round) => entered.push(round)));
    await eventually(() => entered.length === 4);
    await aMoment();
    expect(entered).toHaveLength(4);
    const rounds = entered.map(({ round }) => round);
    expect(rounds.map((round) => rounds.filter((other) => other === round).length)).toEqual([2, 2, 2, 2]);
    const late = await one();
    await late.barrier("/b", 2);
    await Promise.all(entering);
  });

  it("a barrier does not count a party that gave up, and removes its entry", async () => {
    const [first, second, third] = await open(3);
    await expect(first?.barrier("/b", 2, { timeoutMs: 50 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
    });
    await eventually(() => entries("/b").length === 0);
    const waiting = second?.barrier("/b", 2) ?? Promise.reject(new Error("no client"));
    const seen = state(waiting);
    await aMoment();
    expect(seen.done).toBe(false);
    await Promise.all([waiting, third?.barrier("/b", 2)]);
  });

  it("a barrier admits exactly the configured number of parties when more are waiting", async () => {
    const [blocker, opener] = [await one(), await one()];
    // This party is first in the queue and waits for nine parties, so no round starts until it leaves.
    state(blocker.barrier("/b", 9));
    await eventually(() => entries("/b").length === 1);
    const entering = opener.barrier("/b", 2);
    await eventually(() => entries("/b").length === 2);
    for (const other of await open(2)) state(other.barrier("/b", 9));
    await eventually(() => entries("/b").length === 4);
    await blocker.close();
    const { round } = await entering;
    const waiting = await Promise.all(entries("/b").map((path) => opener.get(path)));
    expect(waiting.map((entry) => Number(entry?.text()))).toEqual([round, round, 0]);
  });

  it("a barrier does not start a round with a party that leaves just as the round starts", async () => {
    const [opener, leaver] = [await one(), await one()];
    state(opener.barrier("/b", 2));
    await eventually(() => entries("/b").length === 1);
    let hasLeft = false;
    node.onOperation = ({ operation }) => {
      const [, path] = entries("/b");
      if (operation.case === "txn" && path !== undefined && !hasLeft) {
        void node.store.delete(path);
        hasLeft = true;
      }
      return { kind: "serve" };
    };
    state(leaver.barrier("/b", 2));
    const sent = (): number => node.operations.filter(({ operation }) => operation.case === "txn").length;
    const executed = (): number => node.results.filter(({ result }) => result.case === "txn").length;
    await eventually(() => hasLeft && executed() === sent());
    const waiting = await Promise.all(entries("/b").map((path) => opener.get(path)));
    expect(waiting.map((entry) => entry?.text())).toEqual([""]);
  });

  it("a barrier opens even if the first party dies before opening it", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const [first, second, third] = await open(3);
    const given = first?.barrier("/b", 2);
    given?.catch(() => undefined);
    await eventually(() => entries("/b").length === 1);
    const dead = first?.sessionId ?? 0;
    const entering = [second, third].map((each) => each?.barrier("/b", 2));
    await node.store.endLease(dead);
    await expect(given).rejects.toMatchObject({ code: expect.stringMatching(/FENCED|SESSION_EXPIRED/) });
    await Promise.all(entering);
  });

  it("leave() resolves once all parties have left or closed", async () => {
    const [first, second, third] = await open(3);
    const rounds = await Promise.all([first, second, third].map((each) => each?.barrier("/b", 3)));
    const left = rounds[0]?.leave() ?? Promise.reject(new Error("no round"));
    const seen = state(left);
    await expect(rounds[1]?.leave({ timeoutMs: 30 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    expect(seen.done).toBe(false);
    expect(rounds[2]?.signal.aborted).toBe(false);
    await third?.close();
    expect(rounds[2]?.signal.aborted).toBe(true);
    await left;
    await rounds[1]?.leave();
    await rounds[1]?.leave();
    expect(entries("/b")).toEqual([]);
  });

  it("disposing of a barrier leaves it without waiting for the other parties", async () => {
    const [first, second] = await open(2);
    const other = second?.barrier("/b", 2);
    {
      await using round = await first?.barrier("/b", 2);
      expect(JSON.stringify(round)).toContain('"left":false');
    }
    await other;
    expect(entries("/b")).toHaveLength(1);
  });
});
