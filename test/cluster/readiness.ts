import { eventually, WAIT_TIMEOUT_MS } from "../eventually.js";
import type { LocalCluster } from "./local-cluster.js";

/**
 * Waits until a node reports that it is ready. Otherwise fails with its last report and the end of its log.
 */
export async function waitForReadiness(
  cluster: LocalCluster,
  index: number,
  timeoutMs = WAIT_TIMEOUT_MS,
): Promise<void> {
  const { httpPort, name } = cluster.node(index);
  const signal = AbortSignal.timeout(timeoutMs);
  let report = "nothing";
  const isReady = async (): Promise<boolean> => {
    try {
      const response = await fetch(`http://127.0.0.1:${httpPort}/readyz`, { signal });
      report = await response.text();
      if (response.ok) return true;
    } catch (error) {
      if (!signal.aborted) report = String((error as Error).cause ?? error);
    }
    cluster.throwIfCrashed();
    return false;
  };
  await eventually(isReady, () => `${name}, which was not ready: ${report}\n${cluster.logEnds()}`, timeoutMs);
}
