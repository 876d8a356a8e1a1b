import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { setImmediate, setTimeout } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { Client, credentials } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { channelReady, openChannel } from "./channel.ts";

/**
 * A thread that listens and then blocks. Once its backlog is full, the kernel drops further connection
 * attempts.
 */
const DEAF = `
  const server = require("node:net").createServer();
  server.listen({ port: 0, host: "127.0.0.1", backlog: 1 }, () => {
    require("node:worker_threads").parentPort.postMessage(server.address().port);
    setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));
  });
`;

it("closing a channel ends its connection attempts, and leaves those of other gRPC clients alone", async () => {
  const machine = new Worker(DEAF, { eval: true });
  const filling: Socket[] = [];
  const channels: Client[] = [];
  try {
    const [port] = (await once(machine, "message")) as [number];
    for (let isFull = false; !isFull;) {
      const socket = connect(port, "127.0.0.1").on("error", () => undefined);
      filling.push(socket);
      const connected = once(socket, "connect").then(() => false);
      isFull = await Promise.race([connected, setTimeout(200, true)]);
    }
    const endpoint = `127.0.0.1:${port}`;
    const dialled: Socket[] = [];
    const note = (message: unknown): void => void dialled.push((message as { socket: Socket }).socket);
    subscribe("net.client.socket", note);
    const own = (): Socket[] => dialled.filter((socket) => socket.connecting);
    // The kernel may accept slightly more connections than the backlog.
    while (own().length === 0) {
      channels.push(
        openChannel(
          endpoint,
          endpoint,
          { credentials: credentials.createInsecure(), options: {} },
          {
            roundTripMs: 0,
            onDistant: undefined,
          },
        ),
      );
      const ready = channelReady(channels.at(-1) as Client, endpoint, 100);
      await expect(ready).resolves.toMatchObject({ code: "UNAVAILABLE" });
    }
    const ours = own();
    // A gRPC client outside the SDK that dials the same address.
    const foreign = new Client(endpoint, credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });
    foreign.getChannel().getConnectivityState(true);
    while (own().length === ours.length) await setImmediate();
    unsubscribe("net.client.socket", note);
    const foreigners = dialled.filter((socket) => socket.connecting && !ours.includes(socket));
    filling.push(...foreigners);
    for (const channel of channels) channel.close();
    await setImmediate();
    await setImmediate();
    expect(new Set(ours.map(({ destroyed }) => destroyed))).toEqual(new Set([true]));
    expect(foreigners.map(({ destroyed }) => destroyed)).toEqual([false]);
    foreign.close();
  } finally {
    for (const socket of filling) socket.destroy();
    await machine.terminate();
  }
});
