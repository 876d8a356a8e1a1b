import { it } from "vitest";
import { connect } from "#sdk";
import { IdleFleet } from "../bench/load/idle-fleet.ts";
import { sleep, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { DialCounter } from "./dial-counter.ts";
import { startProxiedCluster } from "./proxied-cluster.ts";

const CLIENTS = 150;
/** Time for new clients to open their spares in turn, and to repeat the dials that a busy machine has delayed. */
const SETTLE_MS = 135_000;
/** Five times HAProxy's idle timeouts, and nginx's default ones for a stream whose client sends nothing. */
const IDLE_SECONDS = 300;

it.concurrent.for(["nginx", "haproxy"] as const)(
  `${CLIENTS} idle clients behind %s cause no new connection`,
  async (name, context) => {
    const counter = new DialCounter();
    context.onTestFinished(() => counter[Symbol.dispose]());
    const { cluster, endpoints, tls } = await startProxiedCluster(
      { name, hasTls: true, env: counter.env },
      context,
    );
    const dials = () => ({
      byClients: counter.openedTo(endpoints),
      byProxy: counter.acceptedAt(cluster.endpoints),
    });
    const options = { tls, followLeader: false, connectTimeoutMs: WAIT_TIMEOUT_MS };
    await using fleet = new IdleFleet();
    await fleet.start(CLIENTS, () => connect(endpoints, options));
    await sleep(SETTLE_MS);

    const settled = dials();
    context.expect(Math.min(settled.byClients, settled.byProxy)).toBeGreaterThanOrEqual(CLIENTS);
    for (let second = 1; second <= IDLE_SECONDS; second++) {
      await sleep(1_000);
      context.expect(dials(), `the connections after ${second} idle seconds`).toEqual(settled);
    }
    await fleet.verify();
  },
);
