import { LocalCluster } from "../../cluster/local-cluster.js";
import { eventually } from "../../eventually.js";
import { inDigits, latenciesOf } from "../statistics.js";
import { Child } from "./child.js";
import { machineMs } from "./clock.js";

const PROGRAMS = 5;
const CLIENTS_EACH = 10;
const INSTANCES_EACH = 20;
const FOLLOWERS = 100;
const KNOWN_MS_MAX = 60_000;

/** Runs 100 clients that watch 1,000 service instances, and kills a fifth of the instances at once. */
export async function discovery(): Promise<string> {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  const service = "/services/bench";
  const part = { kind: "register", clients: CLIENTS_EACH, each: INSTANCES_EACH, service } as const;
  const programs = Array.from({ length: PROGRAMS }, () => new Child(cluster.endpoints, part));
  await Promise.all(programs.map(({ ready }) => ready));
  const all = PROGRAMS * CLIENTS_EACH * INSTANCES_EACH;
  const left = all - CLIENTS_EACH * INSTANCES_EACH;
  const followers = await Promise.all(
    Array.from({ length: FOLLOWERS }, async () => {
      const client = await cluster.connect({ session: false });
      return { client, found: await client.discover(service) };
    }),
  );
  await eventually(() => followers.every(({ found }) => found.instances.length === all), "all to know all");
  const knewMs: number[] = [];
  for (const { found } of followers) {
    const forget = found.onChange((instances) => {
      if (instances.length > left) return;
      knewMs.push(machineMs());
      forget();
    });
  }
  const killedMs = machineMs();
  await programs[0]?.kill();
  await eventually(() => knewMs.length === FOLLOWERS, "all to know who is gone", KNOWN_MS_MAX);
  await Promise.all([
    ...followers.map(({ client }) => client.close()),
    ...programs.slice(1).map((program) => program.finish()),
  ]);
  const { p50Ms } = latenciesOf(knewMs.map((ms) => (ms - killedMs) * 1_000));
  return `${all.toLocaleString("en")} instances, ${all - left} of them killed: ${FOLLOWERS} followers knew after ${inDigits(p50Ms)} ms in the median, the last after ${inDigits(Math.max(...knewMs) - killedMs)} ms, with sessions of 5,000 ms`;
}
