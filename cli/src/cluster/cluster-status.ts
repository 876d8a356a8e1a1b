import type { Member, Quorate } from "@quorate/sdk";
import type { GlobalOptions } from "../arguments/global-options.js";
import { type ClusterView, isStatus, type StatusResult, viewOf } from "./cluster-view.js";

/** The status collected from a cluster's nodes. */
export interface ClusterStatus extends ClusterView {
  /**
   * Why the member list could not be read, in which case only configured endpoints are known; undefined on
   * success.
   */
  readonly membersProblem: string | undefined;
}

/** The options needed to connect to a cluster. */
type Reach = Pick<GlobalOptions, "endpoints" | "tls" | "token">;

/** How long a node may take to report its status, in milliseconds: a dead one must not hold up the others. */
export const NODE_STATUS_TIMEOUT_MS = 1_000;

/**
 * Requests the status of all configured endpoints and known members concurrently.
 *
 * Each node is listed once, preferably under the configured endpoint at which it responded. A node that does
 * not respond is listed as unreachable, and does not cause an error.
 */
export async function clusterStatus({ endpoints, tls, token }: Reach): Promise<ClusterStatus> {
  const { connect } = await import("@quorate/sdk");
  const client = await connect([...endpoints], { session: false, tls, token });
  try {
    const configured = await fetchStatuses(client, endpoints);
    const responder = [...configured].find(([, response]) => isStatus(response))?.[0];
    const known = responder === undefined ? [] : await membersKnownAt(responder, { tls, token });
    const members = "problem" in known ? [] : known;
    const advertised = members.map((member) => member.clientEndpoint);
    const others = advertised.filter((endpoint) => endpoint !== "" && !configured.has(endpoint));
    const responses = new Map([...configured, ...(await fetchStatuses(client, others))]);
    return { ...viewOf(members, responses), membersProblem: "problem" in known ? known.problem : undefined };
  } finally {
    await client.close();
  }
}

/** Lists the members through one endpoint that has just responded, because another endpoint might hang. */
async function membersKnownAt(
  endpoint: string,
  { tls, token }: Pick<Reach, "tls" | "token">,
): Promise<readonly Member[] | { readonly problem: string }> {
  const { connect } = await import("@quorate/sdk");
  const client = await connect(endpoint, { session: false, tls, token });
  try {
    return await client.members({ timeoutMs: NODE_STATUS_TIMEOUT_MS });
  } catch (error) {
    return { problem: problemOf(endpoint, error) };
  } finally {
    await client.close();
  }
}

/** Requests the status of all endpoints concurrently. */
export async function fetchStatuses(
  client: Quorate,
  endpoints: readonly string[],
): Promise<Map<string, StatusResult>> {
  const responses = endpoints.map(async (endpoint) => {
    const response: StatusResult = await client
      .status(endpoint, { timeoutMs: NODE_STATUS_TIMEOUT_MS })
      .catch((error: unknown) => ({ problem: problemOf(endpoint, error) }));
    return [endpoint, response] as const;
  });
  return new Map(await Promise.all(responses));
}

/**
 * Describes why a request to an endpoint failed, omitting the endpoint, which is displayed separately. After
 * a timeout, describes the last attempt's error.
 */
function problemOf(endpoint: string, error: unknown): string {
  const reason = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const message = reason instanceof Error ? reason.message : String(reason);
  return message.replace(`${endpoint}: `, "").trim();
}
