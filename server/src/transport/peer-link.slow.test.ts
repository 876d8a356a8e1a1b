import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { Duplex } from "node:stream";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { type handleClientStreamingCall, Server, ServerCredentials } from "@grpc/grpc-js";
import { pino } from "pino";
import { expect, it, onTestFinished, vi } from "vitest";
import {
  type ExchangeRequest,
  type ExchangeResponse,
  ExchangeResponseSchema,
  grpcServiceDefinition,
  type PeerMessage,
  PeerMessageSchema,
  PeerService,
} from "#proto";
import { eventually, eventuallyPasses } from "../../../test/eventually.ts";
import { unusedPort } from "../../../test/free-ports.ts";
import { transportBounds } from "./bounds.ts";
import { type Lookup, plainDialling } from "./dialling.ts";
import { ACK, FRAMES_KEY } from "./frames/frames.ts";
import { firstStart } from "./handshake.test-support.ts";
import { type LinkOptions, PeerLink } from "./peer-link.ts";
import { SIDE_KEY } from "./side-stream.ts";

function caseOf({ message }: PeerMessage): PeerMessage["message"]["case"] {
  return message.case;
}

/** A fake peer that accepts and records calls. It ignores urgent streams unless `takesUrgent` is set. */
class Peer {
  readonly #server = new Server();
  readonly #takesUrgent: boolean;
  /** The number of calls, excluding urgent streams. */
  calls = 0;
  /** The messages received on urgent streams. */
  readonly urgent: PeerMessage["message"]["case"][] = [];
  /** Ends the latest urgent stream. */
  endUrgent: () => void = () => undefined;
  /** Ends the latest accepted call. */
  endCall: () => void = () => undefined;
  /** The messages received after `read` is called, in order. */
  readonly received: PeerMessage["message"]["case"][] = [];
  /** Starts reading messages. */
  read: () => void = () => undefined;
  #onCall: () => void = () => undefined;
  readonly called = new Promise<void>((resolve) => {
    this.#onCall = resolve;
  });

  constructor({ takesUrgent = false } = {}) {
    this.#takesUrgent = takesUrgent;
  }

  async listen(port: number): Promise<number> {
    const { exchange } = grpcServiceDefinition(PeerService);
    const handle: handleClientStreamingCall<ExchangeRequest, ExchangeResponse> = (call, answer) => {
      if (call.metadata.get(SIDE_KEY).length > 0) {
        if (!this.#takesUrgent) return;
        this.endUrgent = () => answer(null, create(ExchangeResponseSchema));
        call.on("error", () => undefined);
        call.on("data", ({ messages }: ExchangeRequest) => this.urgent.push(...messages.map(caseOf)));
        call.sendMetadata(call.metadata.clone());
        return;
      }
      this.calls += 1;
      this.endCall = () => answer(null, create(ExchangeResponseSchema));
      call.on("error", () => undefined);
      const accepted = call.metadata.clone();
      // Only a link whose dialling has `connect` takes up this offer.
      accepted.set(FRAMES_KEY, "1");
      call.sendMetadata(accepted);
      this.read = () =>
        call.on("data", ({ messages }: ExchangeRequest) => {
          this.received.push(...messages.map(caseOf));
        });
      this.#onCall();
    };
    this.#server.addService({ exchange: { ...exchange } }, { exchange: handle });
    return await new Promise((resolve, reject) => {
      this.#server.bindAsync(`127.0.0.1:${port}`, ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      );
    });
  }

  end(): void {
    this.#server.forceShutdown();
  }
}

/** Accepts connections and never responds, like a dead machine behind a firewall. */
async function silent(): Promise<{ address: string; connected: Promise<unknown>; end: () => void }> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket));
  const connected = once(server, "connection");
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const bound = server.address();
  const port = typeof bound === "object" && bound !== null ? bound.port : 0;
  const end = (): void => {
    for (const socket of sockets) socket.destroy();
    server.close();
  };
  return { address: `127.0.0.1:${port}`, connected, end };
}

const handshake = {
  ...firstStart,
  clusterId: 9,
  from: 1,
  to: 2,
  incarnation: "aa",
  address: "",
  readdressed: false,
};
const unheard = {
  onMessagesLost: () => undefined,
  onBroken: () => undefined,
  onEnded: () => undefined,
  onRemoved: () => undefined,
  onDisowned: () => undefined,
};
/** Longer than the test timeout, so a test that waits for it fails. */
const longTimeout = { dialTimeoutMs: 60_000 };

it("a link skips an unresponsive address when the peer is known to be alive", async () => {
  const [peer, gone] = [new Peer(), await silent()];
  const there = `127.0.0.1:${await peer.listen(0)}`;
  const link = new PeerLink(
    [gone.address, there],
    handshake,
    pino({ level: "silent" }),
    unheard,
    longTimeout,
  );
  try {
    await gone.connected;
    // Wake the link several times, as repeated calls from the peer would.
    for (let n = 0; n < 3; n++) link.wake();
    await eventually(() => link.isConnected);
    expect(link.reachedAt).toBe(there);
  } finally {
    link.close();
    peer.end();
    gone.end();
  }
});

it("a link ignores proxy environment variables", async () => {
  const [peer, proxy] = [new Peer(), await silent()];
  let proxied = 0;
  void proxy.connected.then(() => (proxied += 1));
  for (const name of ["grpc_proxy", "https_proxy", "http_proxy"]) vi.stubEnv(name, `http://${proxy.address}`);
  for (const name of ["no_grpc_proxy", "no_proxy"]) vi.stubEnv(name, "");
  const address = `127.0.0.1:${await peer.listen(0)}`;
  const link = new PeerLink([address], handshake, pino({ level: "silent" }), unheard, longTimeout);
  try {
    await eventually(() => link.isConnected || proxied > 0);
    expect([link.isConnected, proxied]).toEqual([true, 0]);
  } finally {
    vi.unstubAllEnvs();
    link.close();
    peer.end();
    proxy.end();
  }
});

it("a link reports that the peer ended its call, until the peer accepts another", async () => {
  const peer = new Peer();
  const address = `127.0.0.1:${await peer.listen(0)}`;
  const ends: boolean[] = [];
  const listener = { ...unheard, onEnded: () => ends.push(link.hasEnded) };
  const link = new PeerLink([address], handshake, pino({ level: "silent" }), listener, longTimeout);
  try {
    await eventually(() => link.isConnected);
    expect(link.hasEnded).toBe(false);
    peer.endCall();
    await eventually(() => peer.calls === 2 && link.isConnected);
    expect([ends, link.hasEnded]).toEqual([[true], false]);
  } finally {
    link.close();
    peer.end();
  }
  expect(ends).toHaveLength(1);
});

it("a link redials the peer's last address before trying others", async () => {
  const [peer, gone] = [new Peer(), await silent()];
  const there = `127.0.0.1:${await peer.listen(0)}`;
  const link = new PeerLink(
    [there, gone.address],
    handshake,
    pino({ level: "silent" }),
    unheard,
    longTimeout,
  );
  try {
    await eventually(() => link.isConnected);
    peer.endCall();
    await eventually(() => peer.calls === 2);
    expect(link.reachedAt).toBe(there);
  } finally {
    link.close();
    peer.end();
    gone.end();
  }
});

it("a link keeps an accepted call when addresses change, and tries old and new addresses after it breaks", async () => {
  const [first, second, third] = [new Peer(), new Peer(), new Peer()];
  const port = await first.listen(0);
  const elsewhere = await second.listen(0);
  const [old, moved] = [`127.0.0.1:${port}`, `127.0.0.1:${elsewhere}`] as const;
  const link = new PeerLink([old], handshake, pino({ level: "silent" }), unheard);
  try {
    await eventually(() => link.isConnected);
    link.mayBeAt([moved]);
    expect([link.isConnected, link.address, link.reachedAt]).toEqual([true, old, old]);
    first.end();
    await second.called;
    await eventually(() => link.isConnected);
    expect([link.address, link.reachedAt]).toEqual([moved, moved]);
    // Nothing listens at the new address, so the last working one must still be tried.
    link.mayBeAt(["127.0.0.1:1"]);
    second.end();
    await third.listen(elsewhere);
    await third.called;
    await eventually(() => link.isConnected);
    expect(link.address).toBe(moved);
  } finally {
    link.close();
    for (const peer of [first, second, third]) peer.end();
  }
});

it("a link immediately abandons an unreachable address when the peer's address changes", () => {
  const link = new PeerLink(["127.0.0.1:1"], handshake, pino({ level: "silent" }), unheard);
  try {
    link.mayBeAt(["127.0.0.1:2", "127.0.0.1:1"]);
    expect(link.address).toBe("127.0.0.1:1");
    link.mayBeAt(["127.0.0.1:2"]);
    expect(link.address).toBe("127.0.0.1:2");
  } finally {
    link.close();
  }
});

it("a link redials on a new connection when its call is not accepted in time", async () => {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on("error", () => undefined)));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("no port");
  const losses: number[] = [];
  const listener = { ...unheard, onMessagesLost: () => losses.push(sockets.length) };
  const link = new PeerLink([`127.0.0.1:${address.port}`], handshake, pino({ level: "silent" }), listener, {
    dialTimeoutMs: 50,
  });
  try {
    const before = link.client;
    while (sockets.length < 3) await once(server, "connection");
    expect(losses.length).toBeGreaterThanOrEqual(2);
    expect(link.client).not.toBe(before);
    expect(link.isConnected).toBe(false);
  } finally {
    link.close();
    for (const socket of sockets) socket.destroy();
    server.close();
  }
});

it("a link skips its backoff and redials when the peer makes contact", async () => {
  const port = await unusedPort();
  const server = createServer();
  // Freeze the backoff timers of both the link and its connection.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const sockets: Socket[] = [];
  let lost: () => void = () => undefined;
  const broken = new Promise<void>((resolve) => {
    lost = resolve;
  });
  const listener = { ...unheard, onMessagesLost: () => lost() };
  const link = new PeerLink([`127.0.0.1:${port}`], handshake, pino({ level: "silent" }), listener);
  try {
    await broken;
    server.on("connection", (socket) => sockets.push(socket.on("error", () => undefined)));
    server.listen(port, "127.0.0.1");
    await once(server, "listening");
    const called = once(server, "connection");
    link.wake();
    await called;
    // The link is already dialling, so a second wake has no effect.
    const { client } = link;
    link.wake();
    expect(link.client).toBe(client);
  } finally {
    link.close();
    for (const socket of sockets) socket.destroy();
    server.close();
    vi.useRealTimers();
  }
});

it("heartbeats and keepalives overtake queued messages, and are not dropped with them", async () => {
  vi.spyOn(transportBounds, "peerQueueBytesMax", "get").mockReturnValue(16 * 1_048_576);
  const peer = new Peer();
  const address = `127.0.0.1:${await peer.listen(0)}`;
  let lost = 0;
  const listener = { ...unheard, onMessagesLost: () => lost++ };
  const link = new PeerLink([address], handshake, pino({ level: "silent" }), listener, longTimeout);
  try {
    await eventually(() => link.isConnected);
    // The peer does not read, so data beyond its flow control window is queued.
    const batches = [new Uint8Array(1_048_576)];
    for (let n = 0; n < 20; n++) link.send([messageOf({ case: "propose", value: { batches } })]);
    const dropped = lost;
    expect(dropped).toBeGreaterThan(0);
    link.send([messageOf({ case: "renewLeases", value: { context: 1n, leaseIds: [7n] } })]);
    link.send([messageOf({ case: "heartbeat", value: { term: 1n } })]);
    expect(lost).toBe(dropped);
    peer.read();
    await eventually(() => peer.received.length === 20 - dropped + 2);
    const before = peer.received.indexOf("renewLeases");
    expect(before).toBeLessThan(4);
    expect(peer.received[before + 1]).toBe("heartbeat");
  } finally {
    link.close();
    peer.end();
    vi.restoreAllMocks();
  }
});

it("urgent messages use a separate connection, bypassing megabytes of unread data", async () => {
  const peer = new Peer({ takesUrgent: true });
  const address = `127.0.0.1:${await peer.listen(0)}`;
  const link = new PeerLink([address], handshake, pino({ level: "silent" }), unheard, longTimeout);
  const heartbeat = messageOf({ case: "heartbeat", value: { term: 1n } });
  try {
    // The urgent connection opens only after the peer has accepted the main one.
    await eventuallyPasses(() => {
      if (link.isConnected) link.send([messageOf({ case: "renewLeasesResult", value: { context: 1n } })]);
      expect(peer.urgent).not.toEqual([]);
    });
    const batches = [new Uint8Array(1_048_576)];
    for (let n = 0; n < 20; n++) link.send([messageOf({ case: "propose", value: { batches } })]);
    const urgent = [
      heartbeat,
      messageOf({ case: "heartbeatResult", value: { term: 1n } }),
      messageOf({ case: "requestVote", value: { term: 1n } }),
      messageOf({ case: "requestVoteResult", value: { term: 1n } }),
      messageOf({ case: "readIndex", value: { context: 1n } }),
      messageOf({ case: "readIndexResult", value: { context: 1n } }),
      messageOf({ case: "renewLeases", value: { context: 1n, leaseIds: [7n] } }),
    ];
    link.send([...urgent, messageOf({ case: "appendEntries", value: { term: 1n } })]);
    await eventuallyPasses(() => expect(peer.urgent).toContain("renewLeases"));
    expect(peer.urgent.filter((each) => each !== "renewLeasesResult")).toEqual(urgent.map(caseOf));
    // Without the urgent connection, these messages use the main one.
    peer.endUrgent();
    peer.read();
    await eventually(() => {
      link.send([heartbeat]);
      return peer.received.includes("heartbeat");
    });
    expect([link.isConnected, peer.calls]).toEqual([true, 1]);
  } finally {
    link.close();
    peer.end();
  }
});

it("a link sends all messages queued in an event-loop iteration, however slow the iterations are", async () => {
  const peer = new Peer();
  const address = `127.0.0.1:${await peer.listen(0)}`;
  const link = new PeerLink([address], handshake, pino({ level: "silent" }), unheard, longTimeout);
  try {
    await eventually(() => link.isConnected);
    peer.read();
    const turns = 100;
    for (let turn = 0; turn < turns; turn += 1) {
      link.send([messageOf({ case: "appendEntries", value: { term: 1n } })]);
      link.send([messageOf({ case: "appendEntries", value: { term: 1n } })]);
      link.send([messageOf({ case: "heartbeat", value: { term: 1n } })]);
      await busyTurn();
    }
    for (let turn = 0; turn < turns / 10; turn += 1) await busyTurn();
    expect(peer.received.length).toBe(3 * turns);
  } finally {
    link.close();
    peer.end();
  }
});

/** Creates a link that dials a peer on 127.0.0.1 by host name. Nothing listens on ::1. */
async function linkByName(lookup: Lookup, options: LinkOptions = {}): Promise<PeerLink> {
  const peer = new Peer();
  const link = new PeerLink(
    [`n2.test:${await peer.listen(0)}`],
    handshake,
    pino({ level: "silent" }),
    unheard,
    {
      ...options,
      dialling: (address) => ({ ...plainDialling(address), lookup }),
    },
  );
  onTestFinished(() => {
    link.close();
    peer.end();
  });
  return link;
}

it("resolves the name again after each failure, and names DNS in the problem", async () => {
  let lookup: Lookup = () => Promise.reject(Object.assign(new Error(), { code: "ENOTFOUND" }));
  const link = await linkByName(() => lookup());
  await eventuallyPasses(() => expect(link.problem).toBe("the DNS lookup of n2.test failed: unknown host"));
  lookup = async () => ["::1"];
  await eventuallyPasses(() => expect(link.problem).toContain("(DNS returned ::1)"));
  lookup = async () => ["::1", "127.0.0.1"];
  await eventually(() => link.isConnected);
  expect(link.problem).toBeUndefined();
});

it("uses a DNS result that arrives after the dial has timed out", async () => {
  const pending: ((ips: string[]) => void)[] = [];
  const link = await linkByName(() => new Promise((resolve) => pending.push(resolve)), {
    dialTimeoutMs: 300,
  });
  await eventuallyPasses(() => expect(link.problem).toBe("the DNS lookup of n2.test has not finished"));
  expect(pending).toHaveLength(1);
  pending[0]?.(["127.0.0.1"]);
  await eventually(() => link.isConnected);
});

it("with stale DNS, connects to the source IP of the peer's call or to its last known IP", async () => {
  const seen: string[] = [];
  const link = await linkByName(async () => ["::1"], { onSeen: (ip) => seen.push(ip) });
  link.calledFrom("127.0.0.1");
  await eventuallyPasses(() => expect(seen).toEqual(["127.0.0.1"]));
  const restarted = await linkByName(async () => ["::1"], { recall: async () => seen[0] });
  await eventually(() => restarted.isConnected);
});

it("does not suspect TLS when the port of a stopped container accepts and closes connections", async () => {
  const proxy = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  const bound = proxy.address();
  const reached = `127.0.0.1:${typeof bound === "object" ? bound?.port : 0}`;
  const link = new PeerLink([reached], handshake, pino({ level: "silent" }), unheard, { reached });
  try {
    await eventuallyPasses(() => expect(link.problem).toMatch(/the node is stopped or restarting$/));
  } finally {
    link.close();
    proxy.close();
  }
});

/** Simulates a slow event-loop iteration. */
async function busyTurn(): Promise<void> {
  for (const untilMs = performance.now() + 3; performance.now() < untilMs;);
  await new Promise((resolve) => setImmediate(resolve));
}

function messageOf(message: NonNullable<MessageInitShape<typeof PeerMessageSchema>["message"]>): PeerMessage {
  return create(PeerMessageSchema, { message });
}

it("entries do not overtake a backlog on the main stream when the framed stream opens", async () => {
  const peer = new Peer();
  const there = `127.0.0.1:${await peer.listen(0)}`;
  let framedWrites = 0;
  const sockets: Duplex[] = [];
  const connect = (): Duplex => {
    const write = (_chunk: Buffer, _encoding: string, done: () => void): void => {
      framedWrites += 1;
      done();
    };
    const socket = new Duplex({ read: () => undefined, write });
    sockets.push(socket);
    return socket;
  };
  const dialling = () => ({ ...plainDialling(there), connect });
  const link = new PeerLink([there], handshake, pino({ level: "silent" }), unheard, {
    ...longTimeout,
    dialling,
  });
  onTestFinished(() => {
    link.close();
    peer.end();
  });
  const append = (bytes: number): PeerMessage =>
    messageOf({ case: "appendEntries", value: { entries: [{ data: new Uint8Array(bytes) }] } });
  link.send(Array.from({ length: 30 }, () => append(1_000_000)));
  await eventually(() => sockets.length === 2);
  for (const socket of sockets) socket.emit("data", Buffer.of(ACK));
  link.send([append(0)]);
  peer.read();
  await eventuallyPasses(() => expect(peer.received.length).toBe(31));
  const before = framedWrites;
  link.send([append(0)]);
  expect(framedWrites).toBe(before + 1);
});
