import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, connect as dial, type Socket } from "node:net";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { connect } from "#sdk";
import { sleep, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

const patient = {
  followLeader: false,
  connectTimeoutMs: WAIT_TIMEOUT_MS,
  requestTimeoutMs: WAIT_TIMEOUT_MS,
  sessionTtlMs: 600_000,
};

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** Returns the endpoint of a link with 1.2 Mbit/s each way. Its buffers hide that from the sender. */
async function slowLink(): Promise<string> {
  const carry = (from: Socket, to: Socket): void => {
    let queued = Buffer.alloc(0);
    const timer = setInterval(() => {
      to.write(queued.subarray(0, 3_000));
      queued = queued.subarray(3_000);
    }, 20);
    from.on("error", () => undefined);
    from.on("data", (bytes) => {
      queued = Buffer.concat([queued, bytes]);
    });
    from.on("close", () => {
      clearInterval(timer);
      to.destroy();
    });
  };
  const server = createServer((client) => {
    const node = dial(cluster.node(0).clientPort, "127.0.0.1");
    carry(client, node);
    carry(node, client);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const address = server.address();
  return `127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
}

// A client that took a transfer for silence would restart it on a new connection, and never complete it.
it.each([true, false])(
  "a request, a response and an event that take seconds each arrive (session: %s)",
  async (session) => {
    await using client = await connect(await slowLink(), { ...patient, session });
    const value = randomBytes(450_000);
    const { revision } = await client.put("/large", value);
    await using watch = client.watch("/large", { fromRevision: revision });
    const [entry, event] = await Promise.all([client.get("/large"), watch.next()]);
    expect([entry?.value.length, event.value?.revision]).toEqual([value.length, revision]);
  },
);

it("a snapshot outlasts the retirement of its connection, and a consumer that stops reading", async () => {
  await using client = await cluster.connect(patient);
  for (let i = 0; i < 40; i++) await client.put(`/big/${i}`, randomBytes(1_000_000));
  let bytes = 0;
  for await (const { data } of client.saveSnapshot()) {
    if (bytes === 0) {
      cluster.signal(0, "SIGSTOP");
      const status = client.status();
      await sleep(2_000);
      cluster.signal(0, "SIGCONT");
      // grpc-js drops the calls of a closed channel at its next HTTP/2 ping.
      await Promise.all([status, sleep(7_000)]);
    }
    bytes += data.length;
  }
  expect(bytes).toBeGreaterThan(40_000_000);
});
