import { QuorateError } from "@quorate/sdk";
import type { ClientContext } from "./client.js";

/** Possible times, in milliseconds, after which a sentinel ends if no node serves it. */
const UNSERVED_MS = [1_000, 3_000, 6_000] as const;
/** Milliseconds between checks whether the client is stopping. */
const POLL_INTERVAL_MS = 250;

/**
 * A watch with progress marks that is read continuously: while any node serves it, it receives something
 * every few seconds, and while none does, it ends. It has events of its own, which are checked even during
 * faults.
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
