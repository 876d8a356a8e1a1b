import { once } from "node:events";
import { connect, createServer } from "node:http2";
import { connect as dial } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { destroyWhenDead } from "./dead-connections.ts";

const MINUTE_MS = 60_000;

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] }));
afterEach(() => void vi.useRealTimers());

/** A connection whose client has left a response of that size in the kernel's buffers. */
async function withUnread(bytes, initialWindowSize = 2 ** 31 - 1) {
  const server = createServer().on("session", destroyWhenDead).listen(0, "127.0.0.1");
  await once(server, "listening");
  const socket = dial(server.address().port, "127.0.0.1").on("error", vi.fn());
  const link = new Duplex({ read() {}, write: (piece, _encoding, done) => socket.write(piece, done) });
  const client = connect("http://node", { createConnection: () => link, settings: { initialWindowSize } }).on(
    "error",
    vi.fn(),
  );
  onTestFinished(() => {
    client.destroy();
    socket.destroy();
    server.close();
  });
  client.request().on("error", vi.fn()).resume();
  const [stream] = await once(server, "stream");
  const { session } = stream;
  stream.respond();
  stream.end(Buffer.alloc(bytes));
  while (session.socket.bytesWritten < bytes) await nextTurn();
  socket.pause().on("data", (piece) => link.push(piece));
  const catchUp = async () => {
    socket.resume();
    await new Promise((resolve) => session.ping(resolve));
    socket.pause();
  };
  return { session, catchUp };
}

it.each([
  [100, MINUTE_MS],
  [60_000, 10.5 * MINUTE_MS],
])("destroys a silent connection with %i unread bytes after %i ms", async (bytes, afterMs) => {
  const { session } = await withUnread(bytes);
  vi.advanceTimersByTime(afterMs - 1);
  expect(session.destroyed).toBe(false);
  vi.advanceTimersByTime(1);
  expect(session.destroyed).toBe(true);
});

it("destroys a silent connection with flow control after a minute, whatever it was sent", async () => {
  const { session } = await withUnread(60_000, 4 * 2 ** 20);
  vi.advanceTimersByTime(MINUTE_MS);
  expect(session.destroyed).toBe(true);
});

it("keeps a connection that is read late, and then has the short timeout again", async () => {
  const { session, catchUp } = await withUnread(60_000);
  vi.advanceTimersByTime(5 * MINUTE_MS);
  for (let round = 0; round < 30; round++) {
    await catchUp();
    vi.advanceTimersByTime(MINUTE_MS / 2);
  }
  expect(session.destroyed).toBe(false);
  vi.advanceTimersByTime(MINUTE_MS / 2);
  expect(session.destroyed).toBe(true);
});
