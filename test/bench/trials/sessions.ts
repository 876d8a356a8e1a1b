import { once } from "node:events";
import { createInterface, type Interface } from "node:readline";
import { fileURLToPath } from "node:url";
import { sleep } from "../../cluster/eventually.js";
import { SESSION_TTL_MS } from "../load/scenario.js";
import { spawnFollower } from "../systems/follower.js";
import { QuorateSystem } from "../systems/quorate.js";
import { processorSeconds, settledBytes } from "../systems/usage.js";
import { alone } from "./alone.js";

const PROGRAM = fileURLToPath(new URL("../load/sessions.js", import.meta.url));
const SESSIONS = { usual: 10_000, quick: 2_000 };
/** Seconds after which no more sessions are opened: those that exist by then are measured. */
const OPENING_SECONDS = { usual: 90, quick: 25 };
/** Processes that share the sessions. */
const HOLDERS = 8;
/** Milliseconds for which the servers are watched while the sessions are idle. */
const IDLE_MS = 5_000;
/** Milliseconds after which a session that did not reconnect has expired. */
const ENDED_MS = SESSION_TTL_MS + 1_000;

/** The cost of many sessions, each of its own client, and how they survive the loss of the leader. */
export const sessions = alone(
  {
    title: "client sessions on three nodes",
    figures: {
      count: "sessions",
      bytesEach: "bytes each, all servers",
      idleShare: "CPU cores used by idle servers",
      servedMs: "all served after a SIGKILL of the leader ms",
      lost: "sessions lost in the failover",
      endedEarly: "sessions lost before the failover",
    },
    seconds: (quick) => (quick ? 70 : 150),
  },
  "the SDK, a TTL of 30 s, spread over the nodes, in 8 processes",
  async (found, quick) => {
    const [wanted, seconds] = quick
      ? [SESSIONS.quick, OPENING_SECONDS.quick]
      : [SESSIONS.usual, OPENING_SECONDS.usual];
    await using system = await QuorateSystem.start();
    const bytes = async (): Promise<number> => {
      const each = await Promise.all(system.pids.map(settledBytes));
      return each.reduce((sum, one) => sum + one, 0);
    };
    const emptyBytes = await bytes();
    const holders = Array.from({ length: HOLDERS }, () => hold(wanted / HOLDERS, seconds, system.endpoints));
    try {
      const count = (await all(holders)).reduce((sum, line) => sum + Number(line), 0);
      found({ count, bytesEach: ((await bytes()) - emptyBytes) / count });
      const usedSeconds = processorSeconds(system.pids);
      await sleep(IDLE_MS);
      found({ idleShare: (processorSeconds(system.pids) - usedSeconds) / (IDLE_MS / 1_000) });

      await serveAll(holders);
      const kept = await countKeys(system);
      found({ endedEarly: count - kept });

      const { leader } = await system.status();
      const killedMs = performance.now();
      await system.end(leader, "SIGKILL");
      await serveAll(holders);
      found({ servedMs: performance.now() - killedMs });
      await sleep(ENDED_MS);
      found({ lost: kept - (await countKeys(system)) });
    } finally {
      for (const { child } of holders) child.kill("SIGKILL");
    }
  },
);

/** Each session has one key, which is deleted with it. */
async function countKeys({ cluster }: QuorateSystem): Promise<number> {
  await using client = await cluster.connect();
  return (await client.stat("/bench/sessions")).keys;
}

/** Milliseconds after which a holder counts as hung: longer than it may take to open its sessions. */
const SILENT_MS_MAX = 120_000;

interface Holder {
  readonly child: ReturnType<typeof spawnFollower>;
  readonly lines: Interface;
}

function hold(count: number, seconds: number, endpoints: readonly string[]): Holder {
  const command = [process.execPath, PROGRAM, String(count), String(seconds), endpoints.join(",")];
  const child = spawnFollower(command, { stdio: ["pipe", "pipe", "inherit"] });
  if (child.stdout === null) throw new Error("a holder of sessions has no output");
  return { child, lines: createInterface(child.stdout) };
}

/** Makes every session put its key, and waits until all have finished. */
async function serveAll(holders: readonly Holder[]): Promise<void> {
  const served = all(holders);
  for (const { child } of holders) child.stdin?.write("\n");
  await served;
}

/** Waits for a line from each holder. Rejects when one ends before that, or takes too long. */
function all(holders: readonly Holder[]): Promise<string[]> {
  const signal = AbortSignal.timeout(SILENT_MS_MAX);
  return Promise.all(
    holders.map(async ({ child, lines }) => {
      const ended = once(child, "exit").then(([code, killed]) => {
        throw new Error(`a holder of sessions ended with ${code ?? killed}`);
      });
      const said = once(lines, "line", { signal }).catch((cause: unknown) => {
        throw new Error(`a holder of sessions was silent for ${SILENT_MS_MAX / 1_000} s`, { cause });
      });
      const [line] = (await Promise.race([said, ended])) as [string];
      return line;
    }),
  );
}
