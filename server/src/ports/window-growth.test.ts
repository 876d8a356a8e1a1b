import { once } from "node:events";
import { type ClientHttp2Session, connect, createServer } from "node:http2";
import { expect, it, onTestFinished, vi } from "vitest";
import { Windows } from "./windows.ts";

const KIB = 1_024;

/** Resolves once both sides have handled everything that was sent before. */
async function settled(session: ClientHttp2Session): Promise<void> {
  for (let round = 0; round < 3; round++) await new Promise((resolve) => session.ping(resolve));
}

async function connection(windows: Windows) {
  if (!vi.isFakeTimers()) vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const server = createServer()
    .on("session", (each) => windows.add(each))
    .listen(0, "127.0.0.1");
  server.on("stream", (stream) => stream.on("error", () => undefined).resume());
  await once(server, "listening");
  const bound = server.address();
  const session = connect(`http://127.0.0.1:${typeof bound === "object" ? bound?.port : 0}`);
  onTestFinished(() => {
    session.destroy();
    server.close();
    vi.useRealTimers();
  });
  await once(session, "connect");
  const stream = session.request({ ":method": "POST" }).on("error", () => undefined);
  /** Sends `bytes` in one second, and returns the window after that. */
  const windowAfter = async (bytes: number): Promise<number | undefined> => {
    for (let tenth = 0; tenth < 10; tenth++) {
      await new Promise((resolve) => stream.write(Buffer.alloc(Math.ceil(bytes / 10)), resolve));
      await settled(session);
      vi.advanceTimersByTime(100);
    }
    await settled(session);
    return session.remoteSettings.initialWindowSize;
  };
  return { session, windowAfter };
}

it("a window follows what its connection delivers, and data still flows after it shrinks", async () => {
  const { windowAfter } = await connection(
    new Windows({ bytesMin: 128 * KIB, growthBytesMax: 65_536 * KIB }),
  );
  expect(await windowAfter(90 * KIB)).toBe(128 * KIB);
  expect(await windowAfter(3_000 * KIB)).toBe(4_096 * KIB);
  expect(await windowAfter(40_000 * KIB)).toBe(16_384 * KIB);
  expect(await windowAfter(90 * KIB)).toBe(128 * KIB);
  expect(await windowAfter(3_000 * KIB)).toBe(4_096 * KIB);
});

it("the windows of a port share one budget, to which a closed connection returns its part", async () => {
  const windows = new Windows({ bytesMin: 128 * KIB, growthBytesMax: 1_024 * KIB });
  const [first, second] = [await connection(windows), await connection(windows)];
  const both = await Promise.all([first.windowAfter(20_000 * KIB), second.windowAfter(20_000 * KIB)]);
  expect(both.reduce((sum = 0, bytes = 0) => sum + bytes)).toBeLessThanOrEqual((1_024 + 2 * 128) * KIB);
  first.session.destroy();
  await second.windowAfter(20_000 * KIB);
  expect(await second.windowAfter(20_000 * KIB)).toBe(1_024 * KIB);
});
