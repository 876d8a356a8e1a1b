import { sleep } from "../../eventually.ts";
import { EXPIRED_MS, sdkOf } from "../load/scenario.ts";
import type { System } from "../systems/system.ts";
import { processorSeconds, settledBytes } from "../systems/usage.ts";
import { besideBaselines } from "./alone.ts";
import { LoadProcess } from "./load-process.ts";

const SESSIONS = { usual: 10_000, quick: 2_000 };
/** How long the servers are measured while the sessions are idle. */
const IDLE_MS = 5_000;

/** Measures the cost of many sessions, one per client, and whether they survive a leader failure. */
export const sessions = besideBaselines(
  {
    title: "light clients with a session each",
    figures: {
      count: "sessions",
      bytesEach: "bytes each, all servers",
      idleShare: "CPU cores used by idle servers",
      servedMs: "all served after a SIGKILL of the leader ms",
      lost: "sessions lost in the failover",
      endedEarly: "sessions lost before the failover",
    },
    seconds: (quick) => (quick ? 40 : 70),
  },
  "light clients on node:http2, spread over the nodes",
  async (found, quick, start) => {
    await using system = await start();
    const bytes = async (): Promise<number> => {
      const each = await Promise.all(system.pids.map(settledBytes));
      return each.reduce((sum, one) => sum + one, 0);
    };
    const emptyBytes = await bytes();
    using holder = LoadProcess.start("sessions", quick ? SESSIONS.quick : SESSIONS.usual, system.endpoints);
    const [count = 0] = await holder.numbers();
    found({ count, bytesEach: ((await bytes()) - emptyBytes) / count });
    const usedSeconds = processorSeconds(system.pids);
    await sleep(IDLE_MS);
    found({ idleShare: (processorSeconds(system.pids) - usedSeconds) / (IDLE_MS / 1_000) });

    await holder.prompt();
    const kept = await countKeys(system);
    found({ endedEarly: count - kept });

    const { leader } = await system.status();
    const killedMs = performance.now();
    await system.end(leader, "SIGKILL");
    const [served] = await holder.prompt();
    if (served === kept) found({ servedMs: performance.now() - killedMs });
    await sleep(EXPIRED_MS);
    found({ lost: kept - (await countKeys(system)) });
  },
);

/** Counts the ephemeral keys. Each live session owns exactly one. */
async function countKeys(system: System): Promise<number> {
  await using client = await (await sdkOf(system)).connect(system.endpoints, { connectTimeoutMs: 15_000 });
  return (await client.stat("/bench/sessions")).keys;
}
