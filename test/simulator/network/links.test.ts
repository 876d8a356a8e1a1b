import { describe, expect, it } from "vitest";
import { Process } from "../world/process.ts";
import { Random } from "../world/random.ts";
import { World } from "../world/world.ts";
import type { Connection } from "./connection.ts";
import { Network } from "./network.ts";

const start = (): Network =>
  new Network(new World(), new Random(1), { baseMs: 1, jitterMs: 1, encoding: false });

describe("links", () => {
  it("a link stays blocked until every block on it is lifted", () => {
    const network = start();
    const there = network.link("a", "b");
    const back = network.link("b", "a");
    const first = network.block([["a", "b"]]);
    const second = network.block([
      ["a", "b"],
      ["b", "a"],
    ]);
    first();
    first();
    expect([there.blocked, back.blocked]).toEqual([true, true]);
    second();
    expect([there.blocked, back.blocked]).toEqual([false, false]);
  });

  it("a link uses the longest of its active delays", () => {
    const network = start();
    const link = network.link("a", "b");
    const first = network.slowDown([["a", "b", 300]]);
    const second = network.slowDown([["a", "b", 50]]);
    expect(link.extraMs).toBe(300);
    first();
    expect(link.extraMs).toBe(50);
    second();
    expect(link.extraMs).toBe(0);
  });

  it("healing a link permanently clears its blocks and delays", () => {
    const network = start();
    const link = network.link("a", "b");
    const release = network.block([["a", "b"]]);
    network.slowDown([["a", "b", 300]]);
    network.heal();
    expect([link.blocked, link.extraMs]).toEqual([false, 0]);
    const later = network.block([["a", "b"]]);
    release();
    expect(link.blocked).toBe(true);
    later();
    expect(link.blocked).toBe(false);
  });

  it("a fault on connections dialed by one host does not affect those dialed by the other", () => {
    const network = start();
    const release = network.blockLanes([["a", "b", "there"]]);
    const slow = network.slowLanesDown([["b", "a", "back", 300]]);
    expect(network.lane("a", "b", "there").blocked).toBe(true);
    expect(network.lane("a", "b", "back").blocked).toBe(false);
    expect(network.lane("b", "a", "there").blocked).toBe(false);
    expect(network.link("a", "b").blocked).toBe(false);
    expect(network.lane("b", "a", "back").extraMs).toBe(300);
    release();
    slow();
    expect(network.lane("a", "b", "there").blocked).toBe(false);
    expect(network.lane("b", "a", "back").extraMs).toBe(0);
    network.blockLanes([["a", "b", "back"]]);
    network.heal();
    expect(network.lane("a", "b", "back").blocked).toBe(false);
  });
});

describe("connections", () => {
  const keepalive = { everyMs: 100, timeoutMs: 100 };

  /** Connects host a to b, and records what each side receives and why it loses the connection. */
  function connected() {
    const network = start();
    const { world } = network;
    const [client, server] = ["a", "b"].map(
      (host) => new Process(host, new Random(2), world.nowMs, () => undefined),
    );
    if (client === undefined || server === undefined) throw new Error("no processes");
    const got: string[] = [];
    const lost: string[] = [];
    let connection: Connection | undefined;
    const handle = (process: Process, taken: Connection): void =>
      taken.handle(process, { broken: (reason) => lost.push(`${process.host}: ${reason}`) });
    network.listen("b:1", { process: server, keepalive, accept: (taken) => handle(server, taken) });
    const dial = (): void =>
      network.dial(client, "b:1", keepalive, (taken) => {
        if (taken === undefined) return;
        handle(client, taken);
        connection = taken;
      });
    dial();
    world.run(50, () => false);
    const send = (from: Process): void =>
      connection?.send(from, "message", () => got.push(`from ${from.host}`));
    return { network, world, client, server, got, lost, send, dial, connection: () => connection };
  }

  it("a connection buffers data while its direction is blocked, and delivers it afterwards", () => {
    const { network, world, client, server, got, send } = connected();
    const release = network.blockLanes([["a", "b", "there"]]);
    send(client);
    send(server);
    world.run(100, () => false);
    expect(got).toEqual(["from b"]);
    release();
    world.run(1_000, () => false);
    expect(got).toEqual(["from b", "from a"]);
  });

  it("a silently dropped connection delivers nothing and fails by ping timeout, while new connections work", () => {
    const { network, world, client, server, got, lost, send, dial, connection } = connected();
    const before = connection();
    expect(network.forget("a", "b")).toBe(1);
    send(client);
    send(server);
    world.run(120, () => false);
    expect([got, lost]).toEqual([[], []]);
    dial();
    world.run(140, () => false);
    expect(connection()).not.toBe(before);
    send(client);
    world.run(2_000, () => false);
    expect(got).toEqual(["from a"]);
    expect(lost.toSorted()).toEqual(["a: keepalive timed out", "b: keepalive timed out"]);
  });

  it("a connection reset is seen at both ends immediately", () => {
    const { network, world, lost } = connected();
    expect(network.reset("a", "b")).toBe(1);
    world.run(60, () => false);
    expect(lost.toSorted()).toEqual(["a: connection reset", "b: connection reset"]);
    expect(network.reset("a", "b")).toBe(0);
  });
});
