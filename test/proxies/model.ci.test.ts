import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { it } from "vitest";
import { connect } from "#sdk";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { startProxiedCluster } from "./proxied-cluster.ts";

// Checks what test/simulator/network/proxy.ts assumes about each path.
const models = [
  { path: "balancer", name: "haproxy", terminates: false, nodesOfConnection: 1 },
  { path: "proxy", name: "haproxyHttp", terminates: true, nodesOfConnection: 3 },
  { path: "proxyPorts", name: "nginx", terminates: true, nodesOfConnection: 1 },
] as const;
const options = { followLeader: false, connectTimeoutMs: WAIT_TIMEOUT_MS, requestTimeoutMs: WAIT_TIMEOUT_MS };
const freezable = { hasTls: false, detached: true };
/** Long enough for HAProxy's health checks to find a frozen node. */
const FROZEN_MS = 10_000;

/** Opens a watch stream without the SDK, which would replace a stream that is silent. */
async function openStream(endpoint: string) {
  const session = connectHttp2(`http://${endpoint}`).on("error", () => undefined);
  const headers = { ":method": "POST", ":path": "/quorate.v1.WatchService/Watch", te: "trailers" };
  const stream = session
    .request({ ...headers, "content-type": "application/grpc" })
    .on("error", () => undefined);
  // A message that creates watch 1 on the key "/a".
  stream.write(Buffer.from("00000000080a06080112022f61", "hex"));
  await once(stream, "data");
  return { session, stream };
}

// These tests mostly wait, so they run together.
it.concurrent.for(models)("$name routes and fails as the simulator's $path does", async (model, context) => {
  const { cluster, endpoints } = await startProxiedCluster({ ...freezable, name: model.name }, context);
  await eventually(async () => {
    await using client = await connect(endpoints[0], { ...options, session: false });
    const names = new Set();
    for (let call = 0; call < 12; call++) names.add((await client.status()).name);
    return names.size === model.nodesOfConnection;
  }, "a connection to reach as many nodes as in the model");

  const { session, stream } = await openStream(endpoints[0]);
  context.onTestFinished(() => session.destroy());
  for (let node = 0; node < cluster.size; node++) cluster.signal(node, "SIGSTOP");
  let isAnswered = false;
  session.ping((error) => {
    isAnswered = error === null;
  });
  await sleep(FROZEN_MS);
  if (model.terminates) await eventually(() => isAnswered);
  context
    .expect({ isAnswered, isOpen: !stream.closed })
    .toEqual({ isAnswered: model.terminates, isOpen: true });
  for (let node = 0; node < cluster.size; node++) await cluster.kill(node);
  await eventually(() => stream.closed || stream.readableEnded);
});

it.concurrent.for(models)(
  "behind $name, a holder whose node hangs learns that its lock is broken",
  async (model, context) => {
    const { cluster, endpoints } = await startProxiedCluster({ ...freezable, name: model.name }, context);
    await using holder = await connect(endpoints, { ...options, sessionTtlMs: 10 * WAIT_TIMEOUT_MS });
    const lock = await holder.lock("/lock");
    const watchesAt = async (node: number): Promise<boolean> => {
      const metrics = await fetch(`http://127.0.0.1:${cluster.node(node).httpPort}/metrics`);
      return /^quorate_watches 1$/m.test(await metrics.text());
    };
    const { node } = await eventually(async () => {
      const node = (await Promise.all([0, 1, 2].map(watchesAt))).indexOf(true);
      return node >= 0 && { node };
    });
    cluster.signal(node, "SIGSTOP");
    await using operator = await connect(cluster.endpoints.toSpliced(node, 1), options);
    await operator.delete(lock.path, { recursive: true });
    await eventually(() => lock.signal.aborted);
    context.expect(lock.signal.reason).toMatchObject({ code: "FENCED" });
    cluster.signal(node, "SIGCONT");
  },
);
