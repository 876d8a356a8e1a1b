import { hostOf, isWildcardHost, PORT_MAX, portOf } from "#common/address";
import { MEMBERS_MAX } from "#common/member-limit";
import { isMemberName, MEMBER_NAME_FORM } from "#common/member-name";
import { parseEndpoints } from "../../arguments/endpoints.ts";
import { isLoopback } from "../../cluster/node-addresses.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { authorities } from "../cert/files.ts";
import { readHosts } from "../cert/hosts.ts";
import { certificateNames } from "../cert/node-certificates.ts";
import { ADMIN_FOLDER } from "./layout.ts";

/** A node that gets a folder. */
export interface PlannedNode {
  readonly name: string;
  /** The `host:port` at which the other nodes reach it. Its other ports are next to this one. */
  readonly peerAddress: string;
}

const PEER_PORT_DEFAULT = 7401;
/** A node has a client, a peer and an HTTP port. */
const PORTS_PER_NODE = 3;

/** Formats a node as in `--initial-cluster`. */
export function nodeText({ name, peerAddress }: PlannedNode): string {
  return `${name}=${peerAddress}`;
}

/**
 * Parses `NAME=HOST` or `NAME=HOST:PEER_PORT`, in separate words or with commas between them.
 * @throws CommandFailure (usage).
 */
export function parseNodes(words: readonly string[]): PlannedNode[] {
  return words.flatMap((word) => word.replace(/,$/, "").split(",")).map((text) => parseNode(text.trim()));
}

function parseNode(text: string): PlannedNode {
  const invalid = (why: string): CommandFailure => new CommandFailure(exitCode.usage, `"${text}": ${why}`);
  const [, name, address] = /^([^=]*)=([^=;]+)$/.exec(text) ?? [];
  if (name === undefined || address === undefined) throw invalid("write NAME=HOST, for example n1=10.0.0.1");
  // The name is also that of a folder, and an argument of commands.
  if (!isMemberName(name) || /^[.-]/.test(name)) {
    throw invalid(`a name has ${MEMBER_NAME_FORM}, and does not begin with "." or "-"`);
  }
  const peerAddress = peerAddressOf(address);
  if (peerAddress === undefined) {
    throw invalid(
      `${address} is not a host name or an IP address, with an optional port; write an IPv6 address in brackets`,
    );
  }
  if (isWildcardHost(hostOf(peerAddress))) {
    throw invalid("give the address at which clients and the other nodes reach it, not a wildcard");
  }
  if ([1, PORT_MAX].includes(portOf(peerAddress))) {
    throw invalid("a node also uses the ports below and above its peer port: choose another one");
  }
  return { name, peerAddress };
}

/** Returns `host:port`, or undefined unless the address can be both dialled and put into a certificate. */
function peerAddressOf(address: string): string | undefined {
  if (readHosts([address]).others.length > 0) return undefined;
  try {
    return parseEndpoints([address.toLowerCase()], { name: "nodes", port: PEER_PORT_DEFAULT })[0];
  } catch {
    return undefined;
  }
}

/**
 * Checks that new nodes can be in one cluster with each other, and with those that got their folders earlier.
 * Only the cluster knows which of those are still members, so `member add` checks the rest.
 *
 * @throws CommandFailure (usage).
 */
export function checkNodes(nodes: readonly PlannedNode[], earlier: readonly PlannedNode[] = []): void {
  if (nodes.length > MEMBERS_MAX) {
    throw new CommandFailure(
      exitCode.usage,
      `a cluster is limited to ${MEMBERS_MAX} members; three or five are usual`,
    );
  }
  const all = [...earlier, ...nodes];
  checkNames(all);
  checkReachable(all);
  checkPorts(nodes, earlier);
}

function checkNames(nodes: readonly PlannedNode[]): void {
  const takenNames = new Set<string>([ADMIN_FOLDER, ...Object.values(authorities)]);
  for (const node of nodes) {
    // Some file systems ignore case.
    const names = Object.values(certificateNames(node.name.toLowerCase()));
    if (names.some((name) => takenNames.has(name))) {
      throw new CommandFailure(
        exitCode.usage,
        `the name ${node.name} is taken by the files of another node or of the administrator: choose another one. To change a node's address, use --update`,
      );
    }
    for (const name of names) takenNames.add(name);
  }
}

function checkReachable(nodes: readonly PlannedNode[]): void {
  const local = nodes.find(({ peerAddress }) => isLoopback(peerAddress));
  const remote = nodes.find(({ peerAddress }) => !isLoopback(peerAddress));
  if (local === undefined || remote === undefined) return;
  throw new CommandFailure(
    exitCode.usage,
    `${nodeText(remote)} cannot reach ${nodeText(local)} from another machine: use loopback addresses for all nodes or for none`,
  );
}

function checkPorts(nodes: readonly PlannedNode[], earlier: readonly PlannedNode[]): void {
  for (const [at, node] of nodes.entries()) {
    // A node may take over the address of a removed member.
    const remaining = earlier.filter(({ peerAddress }) => peerAddress !== node.peerAddress);
    const other = [...remaining, ...nodes.slice(0, at)].find((before) =>
      sharePorts(before.peerAddress, node.peerAddress),
    );
    if (other !== undefined) {
      throw new CommandFailure(
        exitCode.usage,
        `${nodeText(other)} and ${nodeText(node)} would share a port: give them different hosts, or peer ports that are at least ${PORTS_PER_NODE} apart`,
      );
    }
  }
}

function sharePorts(one: string, other: string): boolean {
  return hostOf(one) === hostOf(other) && Math.abs(portOf(one) - portOf(other)) < PORTS_PER_NODE;
}
