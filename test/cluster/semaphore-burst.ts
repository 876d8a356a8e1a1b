import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "#sdk";
import { TcpProxy } from "#testing/network";
import { LocalCluster } from "./local-cluster.ts";

/** The traffic of a burst in both directions, and the most permits that were held at once. */
interface Burst {
  /** Until every caller holds a permit or waits for one. */
  readonly queuedBytes: number;
  /** Until every caller has released its permit. */
  readonly totalBytes: number;
  readonly holdersMax: number;
}

/** Sends a burst of callers to a semaphore. They keep their permits until the whole queue has settled. */
export async function semaphoreBurst(callers: number, permits: number): Promise<Burst> {
  await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
  using proxy = await TcpProxy.open(Number(cluster.endpoints[0]?.split(":")[1]));
  let [bytes, placed, holders, holdersMax] = [0, 0, 0, 0];
  proxy.disturb({
    alter(chunk) {
      bytes += chunk.length;
      return chunk;
    },
  });
  const options = { followLeader: false, sessionTtlMs: 120_000, requestTimeoutMs: 60_000 };
  await using client = await connect(proxy.address, options);
  const settled = (async () => {
    // The traffic never stops, because idle watches report their progress.
    for (let before = 0; placed < callers || bytes > 1.05 * before;) {
      before = bytes;
      await sleep(1_000);
      // The responses follow those to the waiters' reads and watches.
      await client.get("/other");
      await client.until("/other", () => true);
    }
    return bytes;
  })();
  const onWait = (): void => {
    placed += 1;
  };
  await Promise.all(
    Array.from({ length: callers }, async () => {
      await using _permit = await client.semaphore("/limits/mail", permits, { onWait });
      placed += 1;
      holders += 1;
      holdersMax = Math.max(holdersMax, holders);
      await settled;
      holders -= 1;
    }),
  );
  return { queuedBytes: await settled, totalBytes: bytes, holdersMax };
}
