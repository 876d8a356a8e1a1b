import { parseArgs } from "node:util";
import { eventually, sleep } from "../eventually.js";
import type { Run } from "./comparison/measure.js";
import { GrpcClient } from "./load/grpc-client.js";
import { grantAll, leaseIds, renewAll } from "./load/leases.js";
import { forEach } from "./load/loop.js";
import { PutMeter } from "./put-meter.js";
import { QuorateSystem } from "./systems/quorate.js";
import { settledBytes } from "./systems/usage.js";

const USAGE = `npm run bench -- leases [options]
  --leases 100000     leases granted and kept alive
  --expiring 10000    leases that end at once, with a key each
  --in-flight 10      puts in flight, which are measured
  --seconds 6         length of a measurement`;

const TTL_SECONDS = 60;
const EXPIRING_TTL_SECONDS = 15;
/** First ID of the leases that are left to expire. It is higher than the IDs of the renewed leases. */
const FIRST_EXPIRING = 2_000_000_000;
/** The keepalive interval for a ten-second TTL: a third of the TTL. */
const KEEP_EVERY_MS = 3_300;
const PUTS_IN_FLIGHT = 200;
/** Number of leases renewed per request. Every lease is renewed three times per TTL. */
const KEPT_PER_CALL = 10_000;

/** Measures puts while many leases are kept alive, and while many expire at once. */
export async function benchLeases(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      leases: { type: "string", default: "100000" },
      expiring: { type: "string", default: "10000" },
      "in-flight": { type: "string", default: "10" },
      seconds: { type: "string", default: "6" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  const [inFlight, seconds] = [Number(values["in-flight"]), Number(values.seconds)];
  await using system = await QuorateSystem.start();
  const { cluster } = system;
  const { leader } = await system.status();
  const direct = new GrpcClient(cluster.endpoints[leader] ?? "");
  await using client = await cluster.connect();
  const meter = new PutMeter(system);
  const measured = (what: string): Promise<Run> => meter.run(what, inFlight, seconds);
  const keepAll = async (ids: readonly bigint[]): Promise<void> => {
    for (let from = 0; from < ids.length; from += KEPT_PER_CALL) {
      await renewAll(direct, ids.slice(from, from + KEPT_PER_CALL));
    }
  };

  await measured("to begin with");
  const before = await settledBytes(system.pids[leader] ?? 0);
  const startedMs = performance.now();
  const kept = leaseIds(Number(values.leases));
  await grantAll(direct, kept, TTL_SECONDS);
  const grantSeconds = (performance.now() - startedMs) / 1_000;
  const keeping = setInterval(() => void keepAll(kept).catch(() => undefined), (TTL_SECONDS * 1_000) / 3);
  await keepAll(kept);
  const after = await settledBytes(system.pids[leader] ?? 0);
  await measured(`with ${kept.length} leases`);
  const repeatedly = async (): Promise<void> => {
    const untilMs = performance.now() + seconds * 1_000;
    while (performance.now() < untilMs) {
      await keepAll(kept);
      await sleep(KEEP_EVERY_MS);
    }
  };
  await Promise.all([measured("while all are kept alive"), repeatedly()]);

  const expiring = leaseIds(Number(values.expiring), FIRST_EXPIRING);
  await grantAll(direct, expiring, EXPIRING_TTL_SECONDS);
  const expiringTtlMs = EXPIRING_TTL_SECONDS * 1_000;
  const renewing = setInterval(() => void keepAll(expiring).catch(() => undefined), expiringTtlMs / 3);
  await forEach(expiring, PUTS_IN_FLIGHT, (id) =>
    client.put(`/bench/lease/${id}`, "x", { lease: Number(id) }),
  );
  clearInterval(renewing);
  await keepAll(expiring);
  const endsMs = performance.now() + expiringTtlMs;
  // Wait so that the leases expire in the middle of the measurement.
  await sleep(expiringTtlMs - 1_000 - (seconds * 1_000) / 2);
  let gone = 0;
  const watching = eventually(async () => {
    if ((await client.list("/bench/lease", { limit: 1 })).nodes.length > 0) return false;
    gone = performance.now() - endsMs;
    return true;
  }, "the end of the leases");
  await Promise.all([measured(`while ${expiring.length} end`), watching]);
  clearInterval(keeping);
  // Rejects when a lease was lost.
  await keepAll(kept);
  direct.close();

  process.stdout.write(`${meter}\n`);
  process.stdout.write(
    `${kept.length} leases granted at ${Math.round(kept.length / grantSeconds)} a second, `,
  );
  process.stdout.write(`${Math.round((after - before) / kept.length)} bytes each at the leader; `);
  process.stdout.write(
    `the last key of ${expiring.length} leases gone ${Math.round(gone)} ms after their time\n`,
  );
}
