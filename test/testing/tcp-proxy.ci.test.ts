import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type Flow, TcpProxy } from "#testing/network";

/** The fixture is an echo server behind a proxy, with clients that dial the proxy. */
let echo: Server;
let accepted: Socket[];
let proxy: TcpProxy;
let clients: Socket[];

beforeEach(async () => {
  accepted = [];
  clients = [];
  echo = createServer((socket) => {
    accepted.push(socket);
    socket.on("error", () => undefined);
    socket.pipe(socket);
  });
  echo.listen(0, "127.0.0.1");
  await once(echo, "listening");
  const address = echo.address();
  if (address === null || typeof address === "string") throw new Error("no port");
  proxy = await TcpProxy.open(address.port);
});

afterEach(async () => {
  proxy.close();
  for (const socket of [...clients, ...accepted]) socket.destroy();
  echo.close();
  await once(echo, "close");
});

async function dial(): Promise<Socket> {
  const client = connect(proxy.port, "127.0.0.1");
  client.on("error", () => undefined);
  clients.push(client);
  await once(client, "connect");
  return client;
}

/** Resolves to the next data received on the socket. */
async function received(socket: Socket): Promise<string> {
  const [chunk]: unknown[] = await once(socket, "data");
  return String(chunk);
}

/** Returns the data that `socket` receives while `roundTrip` runs on another connection. */
async function receivedMeanwhile(socket: Socket, roundTrip: () => Promise<unknown>): Promise<string> {
  let text = "";
  const collect = (chunk: Buffer): void => {
    text += chunk.toString();
  };
  socket.on("data", collect);
  await roundTrip();
  socket.off("data", collect);
  return text;
}

test("the proxy forwards bytes in both directions", async () => {
  const client = await dial();
  client.write("ping");
  expect(await received(client)).toBe("ping");
});

test.each(["outbound", "inbound"] as const)(
  "the proxy delivers bytes held %s once they are released",
  async (direction) => {
    const client = await dial();
    client.write("one");
    expect(await received(client)).toBe("one");
    proxy.hold(direction);
    client.write("two");
    const meanwhile = await receivedMeanwhile(client, async () => {
      const witness = connect(proxy.port, "127.0.0.1");
      clients.push(witness);
      await once(witness, "connect");
      await new Promise((resolve) => setTimeout(resolve, 50));
    });
    expect(meanwhile).toBe("");
    const late = received(client);
    proxy.release(direction);
    expect(await late).toBe("two");
  },
);

test("a connection made while outbound bytes are held reaches its target after the release", async () => {
  proxy.hold("outbound");
  const client = await dial();
  client.write("early");
  const late = received(client);
  expect(accepted).toHaveLength(0);
  proxy.release("outbound");
  expect(await late).toBe("early");
});

test("the proxy forwards nothing until both of two overlapping holds are released", async () => {
  proxy.hold("outbound");
  proxy.hold("outbound");
  const client = await dial();
  client.write("x");
  const late = received(client);
  proxy.release("outbound");
  expect(accepted).toHaveLength(0);
  proxy.release("outbound");
  expect(await late).toBe("x");
  expect(() => proxy.release("outbound")).toThrow(/not held/);
});

test("severing the proxy resets existing connections on both sides, but allows new ones", async () => {
  const client = await dial();
  client.write("x");
  await received(client);
  // Avoid `once` from node:events, which would reject on the expected connection reset.
  const closed = [client, ...accepted].map(
    (socket) => new Promise((resolve) => socket.once("close", resolve)),
  );
  proxy.sever();
  await Promise.all(closed);
  const next = await dial();
  next.write("y");
  expect(await received(next)).toBe("y");
});

test("a slow link delays data and the final close, and preserves their order", async () => {
  const LATENCY_MS = 60;
  const end = proxy.disturb({ latencyMs: () => LATENCY_MS });
  const client = await dial();
  const startedAt = performance.now();
  let text = "";
  client.on("data", (chunk: Buffer) => {
    text += chunk.toString();
  });
  client.write("first ");
  client.end("last");
  await once(client, "close");
  expect(text).toBe("first last");
  // The delay applies in both directions. Timers may fire a millisecond early.
  expect(performance.now() - startedAt).toBeGreaterThanOrEqual(2 * LATENCY_MS - 2);

  end();
  const next = await dial();
  next.write("at once");
  expect(await received(next)).toBe("at once");
});

test("a refusing proxy closes new connections without dialing its target", async () => {
  proxy.refusing = true;
  const client = await dial();
  await new Promise((resolve) => client.resume().once("close", resolve));
  expect(accepted).toHaveLength(0);
});

test("a fault can target one direction or one connection", async () => {
  const flows: Flow[] = [];
  proxy.disturb({
    alter(bytes, flow) {
      if (!flows.includes(flow)) flows.push(flow);
      return Buffer.from(`${bytes} ${flow.direction} ${flows.indexOf(flow)}`);
    },
  });
  const [first, second] = [await dial(), await dial()];
  const echoes: string[] = [];
  for (const client of [first, second, first]) {
    client.write("x");
    echoes.push(await received(client));
  }
  expect(echoes).toEqual(["x outbound 0 inbound 1", "x outbound 2 inbound 3", "x outbound 0 inbound 1"]);
});
