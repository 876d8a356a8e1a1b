// Runs SDK clients that each hold a lock and watch a key: `node holders.js COUNT ENDPOINT,… CA CERT KEY
// PASSWORD [SDK]`. Prints a line once all do. For each line on stdin, it prints the numbers of served
// clients, of clients that have lost a lock, and of connections. The line "write" makes each client write its
// key. It is served once its watch has reported that, while it holds its lock.

import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import tls from "node:tls";
import type { Quorate } from "#sdk";
import { eventually, sleep } from "../../eventually.ts";
import { forEach } from "./loop.ts";
import { sdkOf } from "./scenario.ts";

const CONNECTING = 4;
/** The application's pause after a failure, as in etcd-holders.go. */
const RETRY_MS = 1_000;

async function retried<Result>(attempt: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await attempt();
    } catch {
      await sleep(RETRY_MS);
    }
  }
}

class Holder {
  holds = false;
  hasLost = false;
  /** The latest value that the watch has reported. */
  seen = "";
  readonly #client: Quorate;
  readonly #path: string;

  constructor(client: Quorate, path: string) {
    this.#client = client;
    this.#path = path;
  }

  async start(): Promise<void> {
    await this.write("before");
    void this.#hold();
    void retried(async () => {
      for await (const event of this.#client.watch(`${this.#path}/key`, { initial: true }))
        if (event.kind === "put") this.seen = Buffer.from(event.entry.value).toString();
    });
    await eventually(() => this.holds && this.seen !== "", "a lock and a watch");
  }

  async write(value: string): Promise<void> {
    // The read is for parity with etcd-holders.go.
    await retried(() => this.#client.get(`${this.#path}/key`));
    await retried(() => this.#client.put(`${this.#path}/key`, value));
  }

  async #hold(): Promise<void> {
    for (;;) {
      const { signal } = await retried(() => this.#client.lock(`${this.#path}/lock`));
      this.holds = true;
      if (!signal.aborted) await once(signal, "abort");
      this.holds = false;
      this.hasLost = true;
      await sleep(RETRY_MS);
    }
  }
}

// Both systems use one key exchange. The default depends on the machine, and some cost three times as much.
tls.DEFAULT_ECDH_CURVE = "X25519";

const [count = "", endpoints = "", ca = "", cert = "", key = "", password = "", sdk] = process.argv.slice(2);
const { connect } = await sdkOf({ sdk });
const options = {
  tls: { ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key) },
  // Without a listener, every client would print warnings.
  onStateChange: () => undefined,
  ...(!endpoints.includes(",") && { followLeader: false }),
  ...(password !== "" && { user: "root", password }),
};
let connections = 0;
subscribe("net.client.socket", (message) => {
  (message as { socket: Socket }).socket.once("connect", () => {
    connections += 1;
  });
});
const holders: Holder[] = [];
await forEach([...Array(Number(count)).keys()], CONNECTING, async (index) => {
  const holder = new Holder(await connect(endpoints, options), `/bench/${process.pid}-${index}`);
  holders.push(holder);
  await holder.start();
});

process.stdout.write("\n");
for await (const line of createInterface(process.stdin)) {
  if (line === "write") for (const holder of holders) void holder.write("after");
  const served = holders.filter(({ holds, seen }) => holds && seen === "after");
  process.stdout.write(
    `${served.length} ${holders.filter(({ hasLost }) => hasLost).length} ${connections}\n`,
  );
}
process.exit();
