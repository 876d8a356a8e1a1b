import { sleep } from "../eventually.js";
import type { LocalCluster } from "./local-cluster.js";

/**
 * Waits until a node reports that it is ready. Otherwise fails with its last report and the end of its log.
 */
export async function waitForReadiness(
  cluster: LocalCluster,
  index: number,
  timeoutMs = 20_000,
): Promise<void> {
  const { httpPort, name } = cluster.node(index);
  const untilMs = performance.now() + timeoutMs;
  for (let said = "nothing"; ; await sleep(50)) {
    const leftMs = Math.max(1, Math.ceil(untilMs - performance.now()));
    try {
      const answer = await fetch(`http://127.0.0.1:${httpPort}/readyz`, {
        signal: AbortSignal.timeout(leftMs),
      });
      said = await answer.text();
      if (answer.ok) return;
    } catch (error) {
      said = String((error as Error).cause ?? error);
    }
    cluster.throwIfCrashed();
    if (performance.now() < untilMs) continue;
    throw new Error(`${name} was not ready within ${timeoutMs} ms; it said: ${said}\n${cluster.logEnds()}`);
  }
}
