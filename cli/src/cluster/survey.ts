import type { NodeSurvey } from "@quorate/common/health/survey";
import type { Member, NodeReport, NodeStatus, Quorate } from "@quorate/sdk";
import type { GlobalOptions } from "../arguments/global-options.js";
import { hasCode } from "../errors/has-code.js";
import { fetchStatuses, NODE_STATUS_TIMEOUT_MS } from "./cluster-status.js";
import { type ClusterView, isStatus, type NodeLine, viewOf } from "./cluster-view.js";

/** The responses of one node, with the full types of the SDK. */
export interface SurveyedNode extends NodeSurvey, Pick<NodeLine, "role"> {
  readonly status: NodeStatus | undefined;
  readonly report: NodeReport | undefined;
}

/** The state of a cluster's nodes, collected in one round of requests. */
export interface Survey extends Omit<ClusterView, "nodes"> {
  /** The time of the survey on the monotonic clock, in milliseconds. */
  readonly atMs: number;
  readonly time: Date;
  /** Empty if no node returned the member list. */
  readonly members: readonly Member[];
  readonly nodes: readonly SurveyedNode[];
}

/** Polls the state of every node in a cluster. Unreachable nodes do not cause an error. */
export class Surveyor implements AsyncDisposable {
  readonly #client: Quorate;
  readonly #configured: readonly string[];
  readonly #showsToken: boolean;
  #members: readonly Member[] = [];

  private constructor(client: Quorate, configured: readonly string[], showsToken: boolean) {
    this.#client = client;
    this.#showsToken = showsToken;
    this.#configured = configured;
  }

  static async open({
    endpoints,
    tls,
    token,
  }: Pick<GlobalOptions, "endpoints" | "tls" | "token">): Promise<Surveyor> {
    const { connect } = await import("@quorate/sdk");
    return new Surveyor(
      await connect([...endpoints], { session: false, tls, token }),
      endpoints,
      token !== undefined,
    );
  }

  /** The client that sends the survey's requests. */
  get client(): Quorate {
    return this.#client;
  }

  async poll(): Promise<Survey> {
    const client = this.#client;
    const timeoutMs = NODE_STATUS_TIMEOUT_MS;
    this.#members = await client.members({ timeoutMs }).catch(() => this.#members);
    const members = this.#members;
    const advertised = members.map(({ clientEndpoint }) => clientEndpoint).filter((each) => each !== "");
    const [atMs, time] = [performance.now(), new Date()];
    const responses = await fetchStatuses(client, [...new Set([...this.#configured, ...advertised])]);
    const { nodes: lines, ...view } = viewOf(members, responses);
    const nodes = lines.map(async ({ name, endpoint, role, problem }) => {
      const response = responses.get(endpoint);
      const status =
        response !== undefined && isStatus(response) && response.name === name ? response : undefined;
      const fetched = status === undefined ? undefined : await reportOf(client, endpoint);
      const rejection = this.#showsToken ? fetched?.rejection : undefined;
      return {
        name,
        endpoint,
        role,
        problem,
        status,
        report: fetched?.report,
        clock: fetched?.clock,
        rejection,
      };
    });
    return { ...view, atMs, time, members, nodes: await Promise.all(nodes) };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#client.close();
  }
}

async function reportOf(
  client: Quorate,
  endpoint: string,
): Promise<Partial<Pick<SurveyedNode, "report" | "clock" | "rejection">>> {
  const sentAtMs = Date.now();
  try {
    const report = await client.report(endpoint, { timeoutMs: NODE_STATUS_TIMEOUT_MS });
    const receivedAtMs = Date.now();
    // The node read its clock at some point between the request and the response.
    const errorMs = (receivedAtMs - sentAtMs) / 2;
    return { report, clock: { aheadMs: report.time.getTime() - sentAtMs - errorMs, errorMs } };
  } catch (error) {
    return hasCode(error, "UNAUTHENTICATED") ? { rejection: error.message } : {};
  }
}
