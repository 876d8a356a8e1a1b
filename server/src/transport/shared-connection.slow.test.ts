import { once } from "node:events";
import { connect, createServer, type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, connect as dial } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { bounds } from "../bounds.ts";
import { transportBounds } from "./bounds.ts";
import { destroyWhenStalled } from "./stall-timeout.ts";

const RESPONSE = Buffer.alloc(5_000_000);
const LINK_BYTES_PER_MS = 64;
const LARGE_WINDOW_BYTES = 2 ** 26;

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

/** A client on a slow link. The clock advances with the bytes that the link carries. */
async function connection(windows: { readonly streamBytes: number; readonly connectionBytes?: number }) {
  const streams: ServerHttp2Stream[] = [];
  const writing = new Set<ServerHttp2Stream>();
  const server = createServer({ maxSessionMemory: 10_000 }).listen(0, "127.0.0.1");
  server.on("stream", (stream) => {
    const write = stream._write;
    stream._write = (piece, encoding, done) => {
      writing.add(stream);
      write.call(stream, piece, encoding, (error) => {
        writing.delete(stream);
        done(error);
      });
    };
    destroyWhenStalled(stream);
    streams.push(stream.on("error", vi.fn()));
    stream.respond();
    stream.write(RESPONSE);
  });
  await once(server, "listening");
  const socket = dial((server.address() as AddressInfo).port, "127.0.0.1").setNoDelay();
  const link = new Duplex({ read() {}, write: (bytes, _encoding, done) => socket.write(bytes, done) });
  const settings = { initialWindowSize: windows.streamBytes };
  const client = connect("http://node", { createConnection: () => link, settings }).on("error", vi.fn());
  await once(client, "connect");
  if (windows.connectionBytes !== undefined) client.setLocalWindowSize(windows.connectionBytes);
  onTestFinished(() => {
    client.destroy();
    socket.destroy();
    server.close();
  });
  const isOver = (): boolean => streams.length > 0 && streams.every(({ destroyed }) => destroyed);
  const carry = async (ms: number): Promise<void> => {
    for (let leftMs = ms; leftMs > 0 && !isOver(); await nextTurn()) {
      const piece = socket.read(Math.min(16_384, socket.readableLength) || undefined);
      if (piece === null) continue;
      link.push(piece);
      vi.advanceTimersByTime(piece.length / LINK_BYTES_PER_MS);
      leftMs -= piece.length / LINK_BYTES_PER_MS;
    }
  };
  const call = () => client.request().on("error", vi.fn());
  return { streams, writing, carry, call };
}

it.each([
  ["the connection's window", { streamBytes: 65_535 }],
  ["a queue on the link", { streamBytes: 16_384, connectionBytes: LARGE_WINDOW_BYTES }],
])("keeps the streams of a client that reads as fast as %s allows", async (_limit, windows) => {
  const { streams, writing, carry, call } = await connection(windows);
  for (let count = 0; count < 200; count++) call().resume();
  await carry(3 * bounds.clientStalledMs);
  expect(streams.filter(({ destroyed }) => destroyed).length).toBe(0);

  // The connection serves earlier streams first, so a response may be complete.
  const unfinished = () => streams.filter(({ writableLength }) => writableLength > 0).length;
  // A stream between two pieces has no timeout, and would miss the jump of the clock.
  while (writing.size < unfinished()) await nextTurn();
  const stalled = unfinished();
  expect(stalled).toBeGreaterThan(195);
  // The client stops reading. The first interval still includes the bytes that were carried last.
  vi.advanceTimersByTime(2 * bounds.clientStalledMs);
  expect(streams.filter(({ destroyed }) => destroyed).length).toBe(stalled);
});

it("destroys a paused stream while the other streams of its connection are read", async () => {
  const { streams, carry, call } = await connection({
    streamBytes: 65_535,
    connectionBytes: LARGE_WINDOW_BYTES,
  });
  call().pause();
  for (let count = 0; count < 2; count++) call().resume();
  await carry(bounds.clientStalledMs + 2 * transportBounds.clientQueuedMs);
  expect(streams.map(({ destroyed }) => destroyed)).toEqual([true, false, false]);
});
