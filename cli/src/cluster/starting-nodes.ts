import type { StartingNode } from "#common/health/survey";
import type { TlsOptions } from "#sdk";
import { isStatus } from "./cluster-view.ts";
import { get, getWithUpgrade, RejectedCertificate, readinessReason, unverifiedStatus } from "./http-port.ts";
import { httpUrlOf } from "./node-addresses.ts";
import type { Survey } from "./survey.ts";

/** The timeout of each request, in milliseconds. After it, a node just counts as unreachable. */
const TIMEOUT_MS = 2_000;
/** The status of `/metrics` until a node opens its client port. */
const STARTING = 503;
/** What a closed port causes, directly or behind a proxy. A silent host would just time out again. */
const CLOSED_PORT_ERROR = /refused|closed|lost|reset/i;

/**
 * Finds the nodes that run but have not opened their client port, as while they wait for their cluster. It
 * asks the usual HTTP port of each closed endpoint, and returns the results by endpoint.
 */
export async function startingNodes(
  { responses, strangers }: Pick<Survey, "responses" | "strangers">,
  tls: TlsOptions | undefined,
): Promise<Map<string, StartingNode>> {
  const closed = [...responses].flatMap(([endpoint, response]) =>
    !isStatus(response) && CLOSED_PORT_ERROR.test(response.problem) ? endpoint : [],
  );
  const found = [...new Set([...closed, ...strangers])].map(async (endpoint) => {
    const node = await startingNodeAt(endpoint, tls).catch(() => undefined);
    return node === undefined ? [] : [[endpoint, node] as const];
  });
  return new Map((await Promise.all(found)).flat());
}

/** With other ports than the usual ones, the response may come from a node that has long been serving. */
async function startingNodeAt(
  endpoint: string,
  tls: TlsOptions | undefined,
): Promise<StartingNode | undefined> {
  try {
    const { url, status } = await getWithUpgrade(new URL("/metrics", httpUrlOf(endpoint)), tls, TIMEOUT_MS);
    if (status !== STARTING) return undefined;
    const reason = readinessReason(await get(new URL("/readyz", url), tls, TIMEOUT_MS));
    return reason === undefined ? undefined : { isVerified: true, reason };
  } catch (error) {
    if (!(error instanceof RejectedCertificate)) throw error;
    const isStarting = (await unverifiedStatus(error.url, TIMEOUT_MS)) === STARTING;
    return isStarting ? { isVerified: false, reason: error.message } : undefined;
  }
}
