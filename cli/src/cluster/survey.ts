import { hostOf } from "#common/address";
import { rejectedCertificateAdvice } from "#common/health/certificate-checks";
import type { ClockOffset, NodeSurvey } from "#common/health/survey";
import type { Member, NodeReport, NodeStatus, Quorate, SurveyedMember } from "#sdk";
import type { GlobalOptions } from "../arguments/global-options.ts";
import { hasCode } from "../errors/has-code.ts";
import { type ClusterView, isStatus, type NodeLine, type StatusResult, viewOf } from "./cluster-view.ts";
import { isLoopback } from "./node-addresses.ts";
import { fetchStatuses, NODE_STATUS_TIMEOUT_MS, problemOf } from "./node-statuses.ts";

/** How long a node may take to report on the others, in milliseconds. It waits two seconds for them. */
const RELAY_TIMEOUT_MS = 3_000;

/** The responses of one node, with the full types of the SDK. */
export interface SurveyedNode extends Omit<NodeSurvey, keyof NodeLine>, NodeLine {
  readonly status: NodeStatus | undefined;
  readonly report: NodeReport | undefined;
}

/** The state of a cluster's nodes, collected in one round of requests. */
export interface Survey extends ClusterView {
  /** The time of the survey on the monotonic clock, in milliseconds. */
  readonly atMs: number;
  readonly time: Date;
  /** The latest list that a node has returned; empty if none has. */
  readonly members: readonly Member[];
  /** Why a node that responds has not returned the list. */
  readonly membersProblem: string | undefined;
  readonly nodes: readonly SurveyedNode[];
  /** What each endpoint that was asked has responded. */
  readonly responses: ReadonlyMap<string, StatusResult>;
}

type Reach = Pick<GlobalOptions, "endpoints" | "tls" | "token">;
type Details = Pick<SurveyedNode, "report" | "clock" | "rejection">;

/** What one node has reported about the members, and when it was asked. */
interface Relayed extends Exchange {
  readonly members: readonly SurveyedMember[];
}

/** When a request was sent and answered, in Unix milliseconds. */
interface Exchange {
  readonly sentAtMs: number;
  readonly receivedAtMs: number;
}

/**
 * Polls the state of every node in a cluster. It asks each node itself, which also works for one that is cut off
 * from the others. For the members that it cannot reach, it asks a node that has responded. Unreachable nodes do
 * not cause an error.
 */
export class Surveyor implements AsyncDisposable {
  /** The client that sends the survey's requests. */
  readonly client: Quorate;
  readonly #reach: Reach;
  #members: readonly Member[] = [];

  private constructor(client: Quorate, reach: Reach) {
    this.client = client;
    this.#reach = reach;
  }

  static async open(reach: Reach): Promise<Surveyor> {
    const { connect } = await import("#sdk");
    const { endpoints, tls, token } = reach;
    return new Surveyor(await connect([...endpoints], { session: false, tls, token }), reach);
  }

  /** With `detailed`, it also reads the nodes' reports, which may need an administrator. */
  async poll({ detailed = true } = {}): Promise<Survey> {
    const responses = new Map<string, StatusResult>();
    await this.#askMembers(responses);
    const statuses = [...responses].flatMap(([at, status]) => (isStatus(status) ? { at, ...status } : []));
    const responder = statuses.find(({ leaderId }) => leaderId !== undefined) ?? statuses[0];
    const membersProblem = responder && (await this.#listMembers(responder.at));
    await this.#askMembers(responses);

    const members = this.#members;
    const [atMs, time] = [performance.now(), new Date()];
    const direct = viewOf(members, responses).nodes.filter(({ role }) => role !== "unreachable");
    const isComplete = members.every(({ name }) => direct.some((node) => node.name === name));
    const [relayed, details] = await Promise.all([
      isComplete || responder === undefined ? undefined : this.#relay(responder.at, detailed),
      Promise.all((detailed ? direct : []).map(({ endpoint }) => this.#detailsOf(endpoint))),
    ]);
    const view = viewOf(members, responses, relayed?.members);
    const nodes = view.nodes.map((line): SurveyedNode => {
      const response = responses.get(line.endpoint);
      const at = direct.findIndex(({ name, endpoint }) => name === line.name && endpoint === line.endpoint);
      if (at >= 0 && response !== undefined && isStatus(response))
        return { ...line, status: response, report: undefined, clock: undefined, ...details[at] };
      const { status, report } = relayed?.members.find(({ name }) => name === line.name) ?? {};
      const clock = relayed && report && clockOf(report, relayed);
      return {
        ...line,
        status,
        report,
        clock,
        clientProblem: status && this.#clientProblem(line, responses),
      };
    });
    return { ...view, atMs, time, members, membersProblem, nodes, responses };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.client.close();
  }

  /** Adds the responses of the configured and advertised endpoints that have not been asked yet. */
  async #askMembers(responses: Map<string, StatusResult>): Promise<void> {
    const known = [...this.#reach.endpoints, ...this.#members.map(({ clientEndpoint }) => clientEndpoint)];
    const unasked = [...new Set(known)].filter((endpoint) => endpoint !== "" && !responses.has(endpoint));
    for (const [endpoint, response] of await fetchStatuses(this.client, unasked))
      responses.set(endpoint, response);
  }

  /** Uses only an endpoint that has just responded, because another might hang. Returns why it failed, if so. */
  async #listMembers(endpoint: string): Promise<string | undefined> {
    const { connect } = await import("#sdk");
    const { tls, token } = this.#reach;
    await using client = await connect(endpoint, { session: false, tls, token });
    try {
      this.#members = await client.members({ timeoutMs: NODE_STATUS_TIMEOUT_MS });
      return undefined;
    } catch (error) {
      return problemOf(endpoint, error);
    }
  }

  async #relay(endpoint: string, detailed: boolean): Promise<Relayed | undefined> {
    const sentAtMs = Date.now();
    const members = await this.client
      .survey(endpoint, { detailed, timeoutMs: RELAY_TIMEOUT_MS })
      .catch(() => undefined);
    return members && { members, sentAtMs, receivedAtMs: Date.now() };
  }

  async #detailsOf(endpoint: string): Promise<Partial<Details>> {
    const sentAtMs = Date.now();
    try {
      const report = await this.client.report(endpoint, { timeoutMs: NODE_STATUS_TIMEOUT_MS });
      return { report, clock: clockOf(report, { sentAtMs, receivedAtMs: Date.now() }) };
    } catch (error) {
      const isRejected = this.#reach.token !== undefined && hasCode(error, "UNAUTHENTICATED");
      return isRejected ? { rejection: error.message } : {};
    }
  }

  /** Looks for a member's own endpoint among those that have failed. */
  #clientProblem(
    { name, endpoint: advertised }: NodeLine,
    responses: Survey["responses"],
  ): NodeSurvey["clientProblem"] {
    const { endpoints } = this.#reach;
    const configured = endpoints.find(
      (each) => each === advertised || soleMemberAt(each, this.#members)?.name === name,
    );
    // A loopback endpoint is not meant for a caller that reaches the cluster at other addresses.
    if (configured === undefined && isLoopback(advertised) && !endpoints.some(isLoopback)) return undefined;
    const endpoint = configured ?? advertised;
    const response = responses.get(endpoint);
    if (response === undefined || isStatus(response)) return undefined;
    const { problem } = response;
    return {
      endpoint,
      problem,
      isFault: configured !== undefined || rejectedCertificateAdvice(problem) !== undefined,
    };
  }
}

/** In a container network, an endpoint may have the host of a member's peer address. */
function soleMemberAt(endpoint: string, members: readonly Member[]): Member | undefined {
  const found = members.filter(({ peerAddress }) => hostOf(peerAddress) === hostOf(endpoint));
  return found.length === 1 ? found[0] : undefined;
}

/** The node read its clock at some point between the request and the response. */
function clockOf(report: NodeReport, { sentAtMs, receivedAtMs }: Exchange): ClockOffset {
  const errorMs = (receivedAtMs - sentAtMs) / 2;
  return { aheadMs: report.time.getTime() - sentAtMs - errorMs, errorMs };
}
