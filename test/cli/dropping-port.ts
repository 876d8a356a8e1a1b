import { connect, type Socket } from "node:net";
import { sleep } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";

/** Enough connections to fill the accept backlog. */
const CONNECTIONS = 8;

/** A port that appears to drop every packet, because its process is blocked and its accept queue is full. */
export async function droppingPort(): Promise<{ readonly port: number } & AsyncDisposable> {
  const program = `
    const server = require("node:net").createServer();
    server.listen({ host: "127.0.0.1", port: 0, backlog: 1 }, () => {
      require("node:fs").writeSync(1, String(server.address().port));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    });`;
  const listener = new TestProcess([process.execPath, "-e", program]);
  const port = Number(await listener.prints(/\d+/));
  const sockets: Socket[] = [];
  // The kernel completes the first few connections, until the accept queue is full.
  while (sockets.length < CONNECTIONS || sockets.at(-1)?.connecting === false) {
    sockets.push(connect(port, "127.0.0.1").on("error", () => undefined));
    await sleep(50);
  }
  return {
    port,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await listener.kill();
    },
  };
}
