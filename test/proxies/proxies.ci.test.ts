import { expect, it } from "vitest";
import { connect } from "#sdk";
import { WAIT_TIMEOUT_MS } from "../eventually.ts";
import { startProxiedCluster } from "./proxied-cluster.ts";

const patient = {
  connectTimeoutMs: WAIT_TIMEOUT_MS,
  requestTimeoutMs: WAIT_TIMEOUT_MS,
  sessionTtlMs: WAIT_TIMEOUT_MS,
};

it.for([
  { name: "nginx", hasTls: false },
  { name: "nginx", hasTls: true },
  { name: "haproxy", hasTls: true },
] as const)(
  "$name carries calls, locks and watches through the loss of each node (TLS: $hasTls)",
  async (proxy, context) => {
    const { cluster, endpoints, tls } = await startProxiedCluster(proxy, context);
    const options = { ...patient, tls, followLeader: false };
    const states: string[] = [];
    await using holder = await connect(endpoints, {
      ...options,
      onStateChange: (state) => void states.push(state),
    });
    await using waiter = await connect(endpoints, options);
    await using reader = await connect(endpoints, { ...options, session: false });

    // Together, these exceed nginx's default limit for the body of a request.
    for (let i = 0; i < 24; i++) await holder.put("/large", new Uint8Array(64 * 1_024));
    expect(states).toEqual(["connected"]);

    const held = await holder.lock("/lock");
    const granted = waiter.lock("/lock");
    granted.catch(() => undefined);
    const first = await holder.put("/key", "");
    const events = reader.watch("/key", { fromRevision: first.revision });
    expect((await events.next()).value).toMatchObject({ revision: first.revision });

    // Every stream loses its node at least once, wherever the proxy has sent it.
    for (let node = 0; node < cluster.size; node++) {
      await cluster.kill(node);
      const { revision } = await holder.put("/key", String(node), { fence: held });
      expect((await events.next()).value).toMatchObject({ revision });
      expect(await reader.get("/key")).toMatchObject({ modRevision: revision });
      cluster.launch(node);
      await cluster.waitForAgreement();
    }

    expect(held.signal.aborted).toBe(false);
    await held.release();
    expect((await granted).token).toBeGreaterThan(held.token);
  },
);

it("nginx makes no handshake with a node for each call", async (context) => {
  const proxy = { name: "nginx", hasTls: true, isCounted: true } as const;
  const { endpoints, tls, dials } = await startProxiedCluster(proxy, context);
  await using client = await connect(endpoints, { ...patient, tls, followLeader: false, session: false });
  for (let i = 0; i < 100; i++) await client.get("/key");
  // On a busy machine, the client also pings, and tries other nodes.
  expect(dials().byProxy).toBeGreaterThan(0);
  expect(dials().byProxy).toBeLessThan(20);
});
