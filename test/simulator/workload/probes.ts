import { connect, type Quorate } from "#sdk";
import { EndpointPool } from "../../../sdk/src/endpoints/endpoint-pool.ts";
import { before } from "../method-observer.ts";
import { currentNetwork } from "../network/ambient.ts";
import { Footprint } from "../world/footprint.ts";
import { Process } from "../world/process.ts";
import { currentProcess, currentWorld } from "../world/world.ts";
import type { LastingSurroundings } from "./lasting-client.ts";
import { inProcess } from "./other-process.ts";
import { type Partner, Probe } from "./probe.ts";
import { drawProbe, PROBES, type ProbePlan, quietProbes } from "./probe-plan.ts";
import { ProbeWaits } from "./probe-waits.ts";

/** Mean milliseconds between the writes of one session of a fleet. */
const FLEET_THINK_MS = 4_000;
/** Mean milliseconds until a session of a fleet connects. */
const FLEET_START_MS = 1_000;
const FLEET_TTLS_MS = [10_000, 60_000] as const;
/** Milliseconds after its last call in which a client may still list the members. */
const FINISH_MS = 1_250;
/** Milliseconds after `close` in which a client may still close a session that it had started to open. */
const CLOSE_MS = 4_250;

before(EndpointPool.prototype, "learnMembers", (_pool, endpoints) => {
  const { footprint } = currentProcess();
  if (footprint !== undefined && endpoints.length > 0) footprint.knowsMembers = true;
});

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Runs clients that check the promises about recovery; see the PROGRESS and CLIENT invariants. */
export async function runProbes(surroundings: LastingSurroundings): Promise<void> {
  const { recorder, endpoints, ending, fleetSessions, probePlan } = surroundings;
  const process = currentProcess();
  const using = async (
    sessionTtlMs: number,
    work: (client: Quorate, waits: ProbeWaits) => Promise<unknown>,
  ): Promise<void> => {
    const waits = new ProbeWaits(recorder, ending);
    const options = { sessionTtlMs, onStateChange: () => undefined };
    const client = await waits.served("a connect", () =>
      connect(endpoints, options).catch(waits.connectFailed),
    );
    if (client === undefined) return;
    await work(client, waits);
    waits.reportDials();
    await client.close();
  };
  const fleet = Array.from({ length: fleetSessions }, async () => {
    await sleep(Math.min(process.random.exponential(FLEET_START_MS), 3 * FLEET_START_MS));
    await inProcess(childProcess(recorder.nextAttempt(), new Footprint()), () =>
      using(process.random.pick(FLEET_TTLS_MS), (client, waits) =>
        waits.repeat(FLEET_THINK_MS, () => waits.served("a write", () => client.put("/probes/fleet", ""))),
      ),
    );
  });
  const probing = using(FLEET_TTLS_MS[0], async (client) => {
    const partner: Partner = (call) => inProcess(process, () => call(client));
    const hasProxies = currentNetwork().proxyOf !== undefined;
    const drawn = Array.from({ length: hasProxies ? PROBES.withProxies : PROBES.without }, () => probePlan);
    const checks: Promise<void>[] = [];
    const slots = [...drawn, ...(hasProxies ? quietProbes : [])].map(async (fixed, slot) => {
      while (!ending())
        await runOne(surroundings, fixed, `/probes/${recorder.client}-${slot}`, partner, checks);
    });
    await Promise.all(slots);
    await Promise.all(checks);
  });
  await Promise.all([...fleet, probing]);
}

/** Starts another process on the current host. */
function childProcess(id: number, footprint: Footprint): Process {
  const parent = currentProcess();
  const { nowMs } = currentWorld();
  const process = new Process(parent.host, parent.random.fork(id), nowMs, parent.onUncaught);
  process.footprint = footprint;
  process.setClockRate(parent.clockRate, nowMs);
  return process;
}

/** Runs a probe until it is closed, and adds the check of what it leaves behind to `checks`. */
async function runOne(
  surroundings: LastingSurroundings,
  fixed: Partial<ProbePlan>,
  key: string,
  partner: Partner,
  checks: Promise<void>[],
): Promise<void> {
  const { recorder } = surroundings;
  const parent = currentProcess();
  const network = currentNetwork();
  const proxy = network.proxyOf?.(parent.host);
  const plan = { ...drawProbe(parent.random, proxy !== undefined), ...fixed };
  const probe = recorder.nextAttempt();
  const run = (): Promise<Quorate | undefined> => new Probe(surroundings, plan, probe, key, partner).run();
  if (proxy === undefined) return (await run())?.close();

  const footprint = new Footprint();
  const process = childProcess(probe, footprint);
  network.routes.set(process, (...dial) => proxy.dial(plan.path, ...dial));
  recorder.tell({ kind: "probeStarted", probe, plan });
  const client = await inProcess(process, run);
  recorder.tell({ kind: "probeStopped", probe });
  if (client !== undefined && !plan.session) {
    const failed = (error: unknown): undefined => void recorder.failed("probe", error);
    if (await inProcess(process, () => client.get(key).then(() => true, failed))) {
      await sleep(FINISH_MS);
      const handles = footprint.describe(({ keepsAlive }) => keepsAlive);
      recorder.tell({ kind: "probeLeft", probe, after: "its last call", handles });
    }
  }
  await inProcess(process, async () => client?.close());
  const check = (): void =>
    recorder.tell({ kind: "probeLeft", probe, after: "close", handles: footprint.describe(() => true) });
  checks.push(sleep(CLOSE_MS).then(check));
}
