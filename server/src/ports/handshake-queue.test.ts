import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { PassThrough } from "node:stream";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { expect, it, onTestFinished, vi } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { portBounds } from "./bounds.ts";
import { HandshakeQueue } from "./handshake-queue.ts";
import { local } from "./revoked.test-support.ts";

/** A TLS port at which each ClientHello blocks the event loop for `helloMs`. */
async function slowPort(helloMs: number) {
  const queue = new HandshakeQueue();
  const seen = { begun: 0, helloAtMs: [] as number[] };
  const secured = createTlsServer({ cert: local.cert, key: local.key }, (socket) =>
    socket.on("error", () => undefined),
  );
  secured.on("keylog", (line) => {
    if (!line.includes("SERVER_HANDSHAKE")) return;
    seen.helloAtMs.push(performance.now());
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, helloMs);
  });
  const server = createServer((socket) =>
    queue.add(socket, () => {
      seen.begun += 1;
      secured.emit("connection", socket);
    }),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.close();
    vi.restoreAllMocks();
  });
  const dial = () => {
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    onTestFinished(() => void socket.destroy());
    return socket.on("error", () => undefined);
  };
  const handshake = () => once(connectTls({ socket: dial(), rejectUnauthorized: false }), "secureConnect");
  return { queue, seen, server, dial, handshake };
}

it("leaves time for other work between costly handshakes", async () => {
  const { seen, handshake } = await slowPort(100);
  await Promise.all(Array.from({ length: 5 }, handshake));
  const gapsMs = seen.helloAtMs.slice(1).map((atMs, i) => atMs - seen.helloAtMs[i]);
  expect(Math.min(...gapsMs)).toBeGreaterThan(140);
});

it("closes a silent caller, but keeps one that queues for longer", async () => {
  vi.spyOn(portBounds, "tlsHandshakeMs", "get").mockReturnValue(1_000);
  const { seen, dial, handshake } = await slowPort(50);
  await Promise.all([once(dial(), "close"), ...Array.from({ length: 16 }, handshake)]);
  expect(seen.begun).toBe(16);
});

it("begins no handshake for callers that have left or sent too much", async () => {
  const { seen, dial, handshake } = await slowPort(0);
  const left = dial();
  left.write("\x16", () => left.destroy());
  dial().write(Buffer.alloc(portBounds.handshakeQueuedBytesMax + 1));
  await once(left, "close");
  await handshake();
  expect(seen.begun).toBe(1);
});

it("serves a caller behind many that are silent or stop within their ClientHello", async () => {
  const { dial, handshake } = await slowPort(0);
  const stalled = Array.from({ length: 100 }, dial);
  for (const socket of stalled.slice(50)) socket.write("\x16\x03\x01");
  await handshake();
  expect(stalled.filter(({ destroyed }) => destroyed)).toEqual([]);
});

it("closes waiting callers with the port", async () => {
  const { queue, server, dial } = await slowPort(0);
  dial();
  const [accepted] = await once(server, "connection");
  queue.close();
  expect(accepted.destroyed).toBe(true);
});

it("serves the newest callers first once the oldest has given up", async () => {
  vi.spyOn(portBounds, "handshakeBurstMs", "get").mockReturnValue(0);
  const queue = new HandshakeQueue();
  const begun = [];
  const callers = [0, 1, 2].map((index) => {
    const socket = new PassThrough();
    queue.add(socket, () => begun.push(index));
    process.nextTick(() => socket.write("hello"));
    return socket;
  });
  await Promise.all(callers.map((socket) => once(socket, "data")));
  await new Promise((resolve) => setImmediate(resolve));
  await once(callers[0].end(), "close");
  vi.restoreAllMocks();
  await eventually(() => begun.length === 2);
  expect(begun).toEqual([2, 1]);
});
