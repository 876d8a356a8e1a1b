import { hostOf } from "#common/address";
import { type Leadership, leadershipOf } from "#common/health/survey";
import type { Member, NodeStatus, SurveyedMember } from "#sdk";

/**
 * A node's role, if known. An `unheard` node receives the leader's messages, but its responses do not reach
 * the leader.
 */
export type NodeRole = NodeStatus["role"] | "unheard" | "unreachable";

/** One row of the cluster status. Fields are null if they are unknown because the node is unreachable. */
export interface NodeLine {
  readonly name: string | null;
  readonly endpoint: string;
  readonly role: NodeRole;
  readonly version: string | null;
  readonly term: number | null;
  readonly revision: number | null;
  readonly appliedIndex: number | null;
  /** The node's history ID; null if the node is unreachable or has no ID yet. */
  readonly history: string | null;
  /** Whether the disk of its data directory is below the minimum of free space. */
  readonly diskLow: boolean | null;
  /** Whether the node is low on memory; null if it is unreachable. */
  readonly memoryLow: boolean | null;
  /** A human-readable reason why the node is unreachable; null if it responded. */
  readonly problem: string | null;
  /** The member's peer address, if `problem` is that of another node which has tried to reach it there. */
  readonly askedAt?: string;
}

/** An endpoint's status response, or the reason why the request failed. */
export type StatusResult = NodeStatus | { readonly problem: string };

/** The combined status responses of a cluster's nodes. */
export interface ClusterView {
  readonly nodes: readonly NodeLine[];
  /** Configured endpoints that did not respond and belong to no member. */
  readonly strangers: readonly string[];
  readonly leadership: Leadership;
}

/**
 * Combines the member list and the status responses. `members` is empty if the list is unavailable.
 * `relayed` is what one of the nodes has reported about the members.
 */
export function viewOf(
  members: readonly Member[],
  responses: ReadonlyMap<string, StatusResult>,
  relayed: readonly SurveyedMember[] = [],
): ClusterView {
  const direct = [...responses.values()].filter(isStatus);
  const others = relayed.filter(({ name }) => !direct.some((status) => status.name === name));
  return {
    nodes: nodeLines(members, responses, others),
    strangers: strangers(members, responses),
    leadership: leadershipOf(members, [...direct, ...others.flatMap(({ status }) => status ?? [])]),
  };
}

/**
 * Builds one row per node. An unreachable endpoint that no member advertises gets a row only if the member
 * list is unavailable. See {@link strangers}.
 */
function nodeLines(
  members: readonly Member[],
  responses: ReadonlyMap<string, StatusResult>,
  relayed: readonly SurveyedMember[],
): NodeLine[] {
  const lines: NodeLine[] = [];
  const listed: NodeStatus[] = [];
  for (const [endpoint, status] of responses) {
    if (!isStatus(status) || listed.some((other) => isSameNode(other, status))) continue;
    listed.push(status);
    lines.push(statusLine(endpoint, status));
  }
  // Otherwise the caller's own failure may only show that the endpoints are meant for another network.
  const reachesAdvertised = lines.every(({ name, endpoint }) =>
    members.some((member) => member.name === name && member.clientEndpoint === endpoint),
  );
  for (const { name, clientEndpoint: endpoint, peerAddress } of members) {
    if (listed.some((status) => status.name === name)) continue;
    const { status, problem } = relayed.find((each) => each.name === name) ?? {};
    if (status !== undefined) lines.push(statusLine(endpoint, status));
    else if (problem !== undefined && endpoint !== "" && !reachesAdvertised)
      lines.push({ ...unreachableLine(name, endpoint, problem), askedAt: peerAddress });
    else lines.push(unreachableLine(name, endpoint, whyUnreachable(responses.get(endpoint))));
  }
  const named = lines.sort((a, b) => compareNames(a.name ?? "", b.name ?? ""));
  if (members.length > 0) return named;
  const silent = [...responses].flatMap(([endpoint, response]) =>
    isStatus(response) ? [] : unreachableLine(null, endpoint, response.problem),
  );
  return [...named, ...silent];
}

function statusLine(endpoint: string, status: NodeStatus): NodeLine {
  const { name, version, term, revision, appliedIndex, historyId, diskLow, memoryLow } = status;
  const role = status.unheard ? "unheard" : status.role;
  const progress = { term, revision, appliedIndex, history: historyId ?? null };
  return { name, endpoint, role, version, ...progress, diskLow, memoryLow, problem: null };
}

/** Nodes of other clusters may have the same name. A node may get its history ID between two responses. */
function isSameNode(a: NodeStatus, b: NodeStatus): boolean {
  const mayShareHistory =
    a.historyId === undefined || b.historyId === undefined || a.historyId === b.historyId;
  return a.name === b.name && a.clusterId === b.clusterId && mayShareHistory;
}

/**
 * Unreachable endpoints that appear to belong to no member, such as a typo or a removed member. Empty while
 * the members are unknown.
 */
function strangers(members: readonly Member[], responses: ReadonlyMap<string, StatusResult>): string[] {
  if (members.length === 0) return [];
  const advertised = new Set(members.map((member) => member.clientEndpoint));
  const responding = new Set(
    [...responses.values()].flatMap((response) => (isStatus(response) ? response.name : [])),
  );
  const silent = members
    .filter(({ name }) => !responding.has(name))
    .map(({ peerAddress }) => hostOf(peerAddress));
  // In a container network, an endpoint may differ from the one that its member advertises. So also match it
  // by host name against the peer addresses of unreachable members.
  const matchesOneSilentMember = (endpoint: string): boolean =>
    silent.filter((host) => host === hostOf(endpoint)).length === 1;
  return [...responses].flatMap(([endpoint, response]) =>
    isStatus(response) || advertised.has(endpoint) || matchesOneSilentMember(endpoint) ? [] : endpoint,
  );
}

/**
 * Explains why a member is unreachable, given the response from its advertised endpoint. With port mapping,
 * that endpoint may lead to another node.
 */
export function whyUnreachable(response: StatusResult | undefined): string {
  if (response === undefined) return "it has never joined, or is still receiving the data";
  return isStatus(response) ? `its address leads to ${response.name} from here` : response.problem;
}

/** Whether the endpoint returned a status. */
export function isStatus(response: StatusResult): response is NodeStatus {
  return !("problem" in response);
}

const nothing = {
  version: null,
  term: null,
  revision: null,
  appliedIndex: null,
  history: null,
  diskLow: null,
  memoryLow: null,
} as const;

/** The table row of an unreachable node. */
export function unreachableLine(name: string | null, endpoint: string, problem: string | null): NodeLine {
  return { name, endpoint, role: "unreachable", ...nothing, problem };
}

function compareNames(a: string, b: string): number {
  return a.localeCompare(b, "en", { numeric: true });
}
