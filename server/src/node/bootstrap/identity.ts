import type { Logger } from "pino";
import { ConfigurationError } from "../../options/configuration-error.ts";
import { CLUSTER_TOKEN_DEFAULT, type ServerOptions } from "../../options/server-options.ts";
import { idText } from "../../raft/index.ts";
import { type DataDirectory, emptyDataDirectory } from "../../storage/data-directory.ts";
import { UnusableDataDirectory } from "../../storage/errors.ts";
import type { Identity } from "../../storage/identity/identity-file.ts";
import {
  addAdvice,
  disownedError,
  memberLabel,
  replaceAdvice,
} from "../../storage/identity/member-advice.ts";
import type { Dialling } from "../../transport/dialling.ts";
import { NONCES_MAX, startText } from "../../transport/start-lineage.ts";
import { clusterIdOf, memberIdOf } from "../members/first-members.ts";
import { needsEnrollment } from "./enrollment.ts";
import { foundingObstacle } from "./founding.ts";
import { newIncarnation, newNonce } from "./incarnation.ts";
import { joinCluster } from "./joining.ts";
import { surplusReason } from "./restored-start.ts";
import { checkNoSurvivorSeen } from "./survivor-check.ts";

/** Creates the identity of an initial member of a new cluster. */
function founderIdentity(options: ServerOptions): Identity {
  const { name, initialCluster, clusterToken } = options;
  const clusterId = clusterIdOf(clusterToken, initialCluster);
  const founders = initialCluster
    .map((member) => ({ ...member, id: memberIdOf(clusterId, member.name) }))
    .sort((a, b) => a.id - b.id);
  const memberId = memberIdOf(clusterId, name);
  if (!founders.some(({ id }) => id === memberId)) {
    throw new ConfigurationError(
      `--name ${name} is not in --initial-cluster (${initialCluster.map((member) => member.name).join(", ")}): correct one of the two options`,
    );
  }
  return {
    clusterId,
    memberId,
    name,
    incarnation: newIncarnation(),
    standing: "fresh",
    starts: 0,
    nonces: [],
    founders,
  };
}

/**
 * Returns the identity stored in the data directory, or undefined if the directory is new.
 * @throws UnusableDataDirectory if the directory belongs to another node or can no longer be used.
 */
export function loadIdentity(directory: DataDirectory, options: ServerOptions): Identity | undefined {
  const { path, identityFile } = directory;
  if (!identityFile.exists) return undefined;
  const identity = identityFile.read();
  const { name, initialCluster, clusterToken } = options;
  const member = memberLabel(identity);
  const emptyHint =
    identity.standing === "fresh"
      ? "; the node never joined that cluster, so you can also empty the directory"
      : "";
  // Check only initial members. A member that joined later uses --initial-cluster only to look up peer
  // addresses.
  if (initialCluster.length > 0 && identity.founders.length > 0) {
    const clusterId = clusterIdOf(clusterToken, initialCluster);
    if (clusterId !== identity.clusterId) {
      throw new UnusableDataDirectory(
        `${path} belongs to another cluster (${idText(identity.clusterId)}, this one is ${idText(clusterId)}), as its ${member}: check --initial-cluster names and --cluster-token, or use another --data-dir${emptyHint}`,
      );
    }
  }
  if (identity.name !== name) {
    throw new UnusableDataDirectory(
      `${path} belongs to node "${identity.name}", not to "${name}" (${member}): use another --data-dir${emptyHint}`,
    );
  }
  switch (identity.standing) {
    case "removed":
      if (needsEnrollment(options, identity)) return identity;
      throw new UnusableDataDirectory(
        `${path} belongs to a member that was removed from its cluster, ${member}. To rejoin the cluster, ${addAdvice(name)}`,
      );
    case "diverged":
      throw new UnusableDataDirectory(
        `${path} holds the data of ${member}, whose state diverged from that of the majority of its cluster: ${replaceAdvice(name)}`,
      );
    case "disowned":
    case "formed":
      // `disowned` without a reason may be an old version's mistake: `isMarkMistaken` checks the log later.
      if (identity.reason !== undefined && identity.standing === "disowned")
        throw disownedError(path, identity);
      checkNoSurvivorSeen(directory, identity);
      // A directory that has an identity but no log has lost its votes and acknowledged entries.
      if (directory.hasLog) return identity;
      throw new UnusableDataDirectory(
        `${path} is incomplete: it belongs to ${member}, which has joined the cluster, but it has no log. Restore the whole directory, or ${replaceAdvice(name)}`,
      );
    case "fresh":
      return identity;
  }
}

/**
 * Determines this node's identity by reading it from the data directory, creating it for a new cluster, or
 * joining an existing cluster.
 */
export async function establishIdentity(
  directory: DataDirectory,
  known: Identity | undefined,
  options: ServerOptions,
  logger: Logger,
  dialling: Dialling,
  peerDialling?: Dialling,
): Promise<Identity> {
  const surplus = surplusReason(options, known);
  if (surplus !== undefined) {
    throw new ConfigurationError(`${surplus}. To join that cluster, ${addAdvice(options.name)}`);
  }
  if (known?.standing === "formed" || known?.standing === "disowned") {
    warnOfIgnoredOptions(directory, known, options, logger);
    return known;
  }
  if (options.join.length > 0) {
    const { name, clientAdvertise: clientEndpoint, join: endpoints, commandFormat: level } = options;
    // If the node was first started with --initial-cluster instead of --join, the directory holds an initial
    // member's identity that was never used. Discard it.
    const wasFounder = known !== undefined && known.founders.length > 0;
    if (wasFounder) {
      logger.warn(
        { directory: directory.path },
        `forgetting ${memberLabel(known)}, which never joined the cluster`,
      );
      emptyDataDirectory(directory, known);
    }
    const before = wasFounder ? undefined : known;
    const joining = { name, clientEndpoint, endpoints, dialling, peerDialling, level };
    return await joinCluster(joining, directory, before, logger);
  }
  if (known !== undefined && known.founders.length > 0) return known;
  if (known !== undefined) {
    throw new ConfigurationError(
      `${directory.path} has not joined its cluster yet, as ${memberLabel(known)}: start it with --join again`,
    );
  }
  if (options.initialCluster.length === 0) {
    throw new ConfigurationError(
      "use --initial-cluster for one of the first nodes of a new cluster, or --join for a node that was added to one",
    );
  }
  const obstacle = foundingObstacle(options, directory);
  if (obstacle !== undefined) {
    throw new ConfigurationError(
      `${directory.path} has no data, and ${obstacle}. If its volume is missing, mount it. If its member was just added or replaced, start it with --join. If the data is lost, ${replaceAdvice(options.name)}`,
    );
  }
  const identity = founderIdentity(options);
  directory.identityFile.write(identity);
  return identity;
}

/** Warns about options that apply only to a node without an identity. */
function warnOfIgnoredOptions(
  { path }: DataDirectory,
  known: Identity,
  { join, clusterToken, autoReplace }: ServerOptions,
  logger: Logger,
): void {
  const ignored = [
    ...(join.length > 0 ? ["--join"] : []),
    ...(autoReplace === "off" && known.founders.length === 0 && clusterToken !== CLUSTER_TOKEN_DEFAULT
      ? ["--cluster-token"]
      : []),
  ];
  if (ignored.length === 0) return;
  logger.warn(
    { directory: path },
    `${ignored.join(" and ")} ignored: ${path} already belongs to ${memberLabel(known)}`,
  );
}

/**
 * Returns the stored identity, updated for a new process start. A node opens a `disowned` directory only if
 * that mark is mistaken, so the start clears it.
 */
export function withNewStart(previous: Identity): Identity {
  const nonces = [newNonce(), ...previous.nonces].slice(0, NONCES_MAX);
  const standing = previous.standing === "disowned" ? "formed" : previous.standing;
  return { ...previous, standing, starts: previous.starts + 1, nonces };
}

/**
 * Returns the latest start that the directory records, or "" if it cannot be read. On a file system that does
 * not enforce locks, that may be a second process, which peers must not mistake for one on a copy.
 */
export function latestStartOf({ identityFile }: DataDirectory): string {
  try {
    const { starts: number, nonces } = identityFile.read();
    return startText({ number, nonce: nonces[0] ?? "" });
  } catch {
    return "";
  }
}

/**
 * Durably increments the directory's start count. Call it while holding the directory lock, before contacting
 * any peer.
 * @throws UnusableDataDirectory if another process has used the directory since it was read.
 */
export function recordStart(
  { path, identityFile }: DataDirectory,
  previous: Identity,
  updated: Identity,
): void {
  const { incarnation, standing, starts } = identityFile.read();
  if (incarnation !== previous.incarnation || standing !== previous.standing || starts !== previous.starts) {
    throw new UnusableDataDirectory(`${path} was in use by another process until now: start this node again`);
  }
  identityFile.write(updated);
}
