import { connect, type Quorate } from "#sdk";
import { sleep } from "../../eventually.ts";
import { forEach } from "../load/loop.ts";
import { VALUE } from "../load/scenario.ts";
import { median } from "../statistics.ts";
import { QuorateSystem } from "../systems/quorate.ts";
import { alone } from "./alone.ts";
import { LoadProcess } from "./load-process.ts";
import type { Trial } from "./trial.ts";

const HOLDERS = 200;
const CONNECTING = 16;
const SECONDS = { usual: 60, quick: 15 };
/** Latency must return to normal within this time after the overload ends. */
const RECOVERY_MS = 5_000;
/** Milliseconds for which latency is sampled. */
const SAMPLED_MS = 2_000;

/**
 * Tests whether locks survive while other clients try to write at twice the cluster's capacity, each with at
 * most `backlogMax` puts in flight. Without a limit, their backlog grows, and outlasts the overload.
 */
export function overload(backlogMax: number): Trial {
  const limit = Number.isFinite(backlogMax) ? `at most ${backlogMax.toLocaleString("en")}` : "unlimited";
  return alone(
    {
      title: `200 lock holders during an overload, ${limit} puts in flight for each writer`,
      figures: {
        sent: "sent puts/s",
        served: "served puts/s",
        // Limited writers can exceed the measured capacity, since their batches are larger.
        ...(!Number.isFinite(backlogMax) && { capacity: "capacity puts/s", share: "share of it served" }),
        lost: "locks lost",
        beforeMs: "median put before ms",
        duringMs: "during ms",
        afterMs: "5 s afterwards ms",
      },
      seconds: (quick) => (quick ? SECONDS.quick : SECONDS.usual) + 25,
    },
    "the SDK with default options, and 20 light clients for the load",
    async (found, quick) => {
      const seconds = quick ? SECONDS.quick : SECONDS.usual;
      await using system = await QuorateSystem.start();
      await using probe = await connect(system.endpoints);
      const clients: Quorate[] = [];
      const locks: AbortSignal[] = [];
      try {
        await forEach([...Array(HOLDERS).keys()], CONNECTING, async (index) => {
          const client = await connect(system.endpoints);
          clients.push(client);
          locks.push((await client.lock(`/bench/locks/${index}`)).signal);
        });
        found({ beforeMs: await medianPutMs(probe) });
        using flood = LoadProcess.start("flood", seconds, system.endpoints, String(backlogMax));
        const [capacity = 0] = await flood.numbers();
        await sleep((seconds * 1_000) / 2);
        found({ capacity, duringMs: await medianPutMs(probe) });
        const [sent = 0, served = 0] = await flood.numbers();
        await sleep(RECOVERY_MS);
        found({ sent, served, share: served / capacity, afterMs: await medianPutMs(probe) });
        found({ lost: locks.filter(({ aborted }) => aborted).length });
      } finally {
        await Promise.all(clients.map((client) => client.close()));
      }
    },
  );
}

async function medianPutMs(client: Quorate): Promise<number> {
  const latencies: number[] = [];
  const untilMs = performance.now() + SAMPLED_MS;
  for (let beganMs = performance.now(); beganMs < untilMs; beganMs = performance.now()) {
    await client.put("/bench/probe", VALUE, { timeoutMs: SECONDS.usual * 1_000 });
    latencies.push(performance.now() - beganMs);
  }
  return median(latencies);
}
