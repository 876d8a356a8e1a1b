import { connect } from "#sdk";
import { sleep } from "../../eventually.ts";
import { forEach } from "../load/loop.ts";
import { latenciesOf } from "../statistics.ts";
import { QuorateSystem } from "../systems/quorate.ts";
import { settledBytes } from "../systems/usage.ts";
import { alone } from "./alone.ts";

const KEYS = { usual: 100_000, quick: 10_000 };
/** All keys expire this long after the first put. It must exceed the time that the puts take. */
const EXPIRY_MS = { usual: 50_000, quick: 15_000 };
/** How long before the expiry the other client starts its puts, to measure their usual latency. */
const CALM_MS = 3_000;
const IN_FLIGHT = 1_000;
const PROBE_PAUSE_MS = 5;
const POLL_MS = 100;

/** Measures the cost of keys that are put with `ttlMs`, and how other writes fare when all expire at once. */
export const expiringKeys = alone(
  {
    title: "keys with a TTL each, which all expire at once",
    figures: {
      count: "keys",
      perSecond: "puts a second",
      bytesEach: "bytes each, on one server",
      revisionsEach: "revisions each, until it has expired",
      expiredMs: "all deleted after ms",
      calmMs: "slowest other put before the expiry ms",
      p50Ms: "other puts during the expiry p50 ms",
      slowestMs: "slowest of them ms",
    },
    seconds: (quick) => (quick ? 25 : 70),
  },
  "the SDK, 1,000 in flight",
  async (found, quick) => {
    const count = quick ? KEYS.quick : KEYS.usual;
    await using system = await QuorateSystem.start();
    await using client = await connect(system.endpoints, { requestTimeoutMs: 60_000 });
    await using other = await connect(system.endpoints, { requestTimeoutMs: 60_000 });
    const bytesPerServer = async (): Promise<number> => {
      const each = await Promise.all(system.pids.map(settledBytes));
      return each.reduce((sum, one) => sum + one, 0) / each.length;
    };
    const emptyBytes = await bytesPerServer();
    const before = await system.status();

    const startedMs = performance.now();
    const expiryMs = startedMs + (quick ? EXPIRY_MS.quick : EXPIRY_MS.usual);
    await forEach([...Array(count).keys()], IN_FLIGHT, (i) =>
      client.put(`/bench/expiring/${i}`, "", { ifModRevision: 0, ttlMs: expiryMs - performance.now() }),
    );
    found({ count, perSecond: count / ((performance.now() - startedMs) / 1_000) });
    found({ bytesEach: ((await bytesPerServer()) - emptyBytes) / count });
    if (performance.now() > expiryMs - CALM_MS) throw new Error("the puts took too long for the keys' TTL");

    let probeCount = 0;
    const probeUntil = async (isOver: () => boolean): Promise<number[]> => {
      const micros: number[] = [];
      while (!isOver()) {
        const beganMs = performance.now();
        await other.put("/bench/other", "");
        micros.push((performance.now() - beganMs) * 1_000);
        probeCount += 1;
        await sleep(PROBE_PAUSE_MS);
      }
      return micros;
    };
    await sleep(expiryMs - CALM_MS - performance.now());
    const calm = await probeUntil(() => performance.now() >= expiryMs);

    let isEmpty = false;
    const awaitExpiry = async (): Promise<void> => {
      while ((await client.list("/bench/expiring", { limit: 1 })).nodes.length > 0) await sleep(POLL_MS);
      found({ expiredMs: performance.now() - expiryMs });
      isEmpty = true;
    };
    const [during] = await Promise.all([probeUntil(() => isEmpty), awaitExpiry()]);
    const { revision } = await other.list("/bench/expiring", { limit: 1 });
    found({
      revisionsEach: (revision - before.revision - probeCount) / count,
      calmMs: Math.max(...calm) / 1_000,
      p50Ms: latenciesOf(during).p50Ms,
      slowestMs: Math.max(...during) / 1_000,
    });
  },
);
