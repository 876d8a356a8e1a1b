import { QuorateError } from "#sdk";
import type { ClientContext } from "./client.ts";

/** Possible timeouts, in milliseconds, after which the watch fails if no node serves it. */
const UNSERVED_MS = [1_000, 3_000, 6_000] as const;
/** Milliseconds between checks whether the client is stopping. */
const POLL_INTERVAL_MS = 250;

/**
 * Runs a watch with progress marks as a liveness probe. It must receive a notification every few seconds
 * while any node serves it, and fail when none does. It reports separate `sentinel` events, which are checked
 * even during faults.
 */
export async function runSentinels(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, stopping, sleep } = context;
  while (!stopping()) {
    const sentinel = recorder.nextWatch();
    const unservedMs = random.pick(UNSERVED_MS);
    const over = new AbortController();
    const options = {
      recursive: true,
      progress: true,
      unservedTimeoutMs: unservedMs,
      signal: over.signal,
    } as const;
    recorder.tell({ kind: "sentinelOpened", sentinel, unservedMs });
    const ended = (async (): Promise<"ended"> => {
      let code: string | undefined;
      try {
        for await (const _ of quorate.watch("/r", options))
          recorder.tell({ kind: "sentinelHeard", sentinel });
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        code = error.code;
      }
      recorder.tell({ kind: "sentinelEnded", sentinel, code });
      return "ended";
    })();
    while ((await Promise.race([ended, sleep(POLL_INTERVAL_MS)])) !== "ended") if (stopping()) over.abort();
    await sleep(random.between(100, 300));
  }
}
