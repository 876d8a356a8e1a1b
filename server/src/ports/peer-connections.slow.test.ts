import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { create } from "@bufbuild/protobuf";
import { Server } from "@grpc/grpc-js";
import { pino } from "pino";
import { afterEach, expect, it, vi } from "vitest";
import { PeerMessageSchema } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { unusedPort } from "../../../test/free-ports.ts";
import { bounds } from "../bounds.ts";
import { transportBounds } from "../transport/bounds.ts";
import { FramedCall } from "../transport/frames/framed-call.ts";
import { frameOf, PREFACE } from "../transport/frames/frames.ts";
import { firstStart } from "../transport/handshake.test-support.ts";
import { type AdmissionState, handshakeMetadata } from "../transport/handshake.ts";
import { PeerLink } from "../transport/peer-link.ts";
import { addPeerService, type PeerReceiver } from "../transport/peer-service.ts";
import { ConnectionBounds } from "./connection-bounds.ts";
import { PlainPort } from "./plain-port.ts";

const logger = pino({ level: "silent" });
const handshake = {
  ...firstStart,
  clusterId: 9,
  from: 1,
  to: 2,
  incarnation: "aa",
  address: "",
  readdressed: false,
};
const heartbeat = create(PeerMessageSchema, { message: { case: "heartbeat", value: {} } });
const append = create(PeerMessageSchema, { message: { case: "appendEntries", value: {} } });
const ends: (() => void)[] = [];

afterEach(() => {
  vi.useRealTimers();
  for (const end of ends.splice(0)) end();
});

/** Starts the peer port of member 2 without a node. Framed connections go to `proxy`, if given. */
async function peerPort(proxy?: (frames: Socket) => void) {
  const at = await unusedPort();
  const seen = { calls: 0, received: [] as unknown[], framed: [] as Socket[], isRemoved: false };
  const admission: AdmissionState = {
    clusterId: 9,
    self: 2,
    timing: { heartbeatMs: 100, electionTimeoutMs: 1_000 },
    incarnation: "11",
    historyId: "",
    incarnationOf: () => "aa",
    scope: "",
    onForeignCaller: () => undefined,
    otherIncarnationOf: () => undefined,
    recordStart: () => undefined,
    isRemoved: () => seen.isRemoved,
    namesOf: () => undefined,
    knownLeader: 0,
    provisionalCallers: new Map(),
    waitReason: undefined,
  };
  const receiver: Partial<PeerReceiver> = {
    receive: (_, messages) => seen.received.push(...messages.map(({ message }) => message.case)),
    greeted: () => void seen.calls++,
    left: () => void seen.calls--,
  };
  const server = new Server();
  const service = addPeerService(server, receiver as PeerReceiver, admission, logger);
  const port = new PlainPort("peer", new ConnectionBounds(logger));
  await port.listen(server, "127.0.0.1", at, {
    frames: (socket) => {
      seen.framed.push(socket);
      if (proxy === undefined) service.serve(socket);
      else proxy(socket);
    },
  });
  ends.push(() => {
    port.close();
    service.close();
    server.forceShutdown();
  });
  const link = () => {
    const listener = {
      onMessagesLost: vi.fn(),
      onBroken: vi.fn(),
      onEnded: vi.fn(),
      onRemoved: vi.fn(),
      onDisowned: vi.fn(),
    };
    const options = { dialling: port.dialling, dialTimeoutMs: 60_000 };
    const made = new PeerLink([`127.0.0.1:${at}`], handshake, logger, listener, options);
    ends.unshift(() => made.close());
    return { link: made, listener };
  };
  return { seen, link, dial: () => connect(at, "127.0.0.1").on("error", () => undefined) };
}

it("a link sends urgent and other messages as frames, on separate connections", async () => {
  const peer = await peerPort();
  const { link } = peer.link();
  await eventually(() => peer.seen.calls === 3);
  const before = peer.seen.framed.map(({ bytesRead }) => bytesRead);
  await eventually(() => {
    link.send([heartbeat, append]);
    return peer.seen.framed.every(({ bytesRead }, at) => bytesRead > (before[at] ?? 0) + 8);
  });
  expect(peer.seen.framed).toHaveLength(2);
  expect(new Set(peer.seen.received)).toEqual(new Set(["heartbeat", "appendEntries"]));
});

it.each<[string, (frames: Socket) => void]>([
  ["hangs up", (frames) => frames.destroy()],
  ["answers in HTTP/1.1", (frames) => frames.end("HTTP/1.1 400 Bad Request\r\n\r\n")],
  ["greets in HTTP/2", (frames) => frames.end(Buffer.of(0, 0, 0, 4, 0, 0, 0, 0, 0))],
])("a link falls back to gRPC on all streams if a proxy %s on framed connections", async (_, proxy) => {
  const peer = await peerPort(proxy);
  const { link, listener } = peer.link();
  await eventually(() => peer.seen.calls === 3);
  link.send([heartbeat, append]);
  await eventually(() => peer.seen.received.length === 2);
  expect(listener.onMessagesLost).not.toHaveBeenCalled();
  expect(peer.seen.framed).toHaveLength(2);
});

it("a removed member that sends frames is notified, and its messages are ignored", async () => {
  const peer = await peerPort();
  const { link, listener } = peer.link();
  await eventually(() => peer.seen.calls === 3);
  peer.seen.isRemoved = true;
  await eventually(() => {
    link.send([heartbeat, append]);
    return listener.onRemoved.mock.calls.length > 0;
  });
  expect(peer.seen.received).toEqual([]);
});

const hello = (changed: object = {}): Buffer =>
  frameOf(Buffer.from(JSON.stringify(handshakeMetadata({ ...handshake, ...changed }).getMap())));
const lengthOf = (bytes: number): Buffer => Buffer.from(bytes.toString(16).padStart(8, "0"), "hex");

it.each([
  ["another preface", [Buffer.from("QUIT, whoever you are\n")]],
  ["metadata that is not JSON", [PREFACE, frameOf(Buffer.from("{"))]],
  ["metadata that is null", [PREFACE, frameOf(Buffer.from("null"))]],
  ["too much metadata", [PREFACE, lengthOf(transportBounds.peerHelloBytesMax + 1)]],
  ["the handshake of another cluster", [PREFACE, hello({ clusterId: 8 }), frameOf(Buffer.of(10, 0))]],
  ["a frame that is too long", [PREFACE, hello(), lengthOf(bounds.grpcMessageBytesMax + 1)]],
  ["a frame that is not a request", [PREFACE, hello(), frameOf(Buffer.of(10, 99))]],
])("the peer port closes the connection on %s", async (_, parts) => {
  const peer = await peerPort();
  const socket = peer.dial();
  socket.resume().write(Buffer.concat(parts));
  await new Promise((resolve) => socket.once("close", resolve));
  await eventually(() => peer.seen.calls === 0);
  expect(peer.seen.received).toEqual([]);
});

it("a framed call stays open only while its pings are acknowledged", async () => {
  const peer = await peerPort();
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const socket = peer.dial();
  const listener = { onAccepted: vi.fn(), onEnded: vi.fn() };
  new FramedCall(socket, handshakeMetadata(handshake), listener);
  for (let ping = 0; ping < 3; ping++) {
    await once(socket, "data");
    vi.advanceTimersByTime(transportBounds.peerPingMs);
  }
  expect(socket.destroyed).toBe(false);
  // Advance the clock before the last ping can be acknowledged.
  vi.advanceTimersByTime(transportBounds.peerPingMs);
  expect(socket.destroyed).toBe(true);
  await once(socket, "close");
  expect([listener.onAccepted.mock.calls.length, listener.onEnded.mock.calls.length]).toEqual([1, 1]);
});
