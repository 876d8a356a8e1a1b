import { probeReadiness } from "#common/launcher/readiness";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";
import type { LocalCluster } from "./local-cluster.ts";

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
    const readiness = await probeReadiness(httpPort, signal);
    if (readiness.isReady) return true;
    report = readiness.report ?? report;
    cluster.throwIfCrashed();
    return false;
  };
  await eventually(isReady, () => `${name}, which was not ready: ${report}\n${cluster.logEnds()}`, timeoutMs);
}
