import { existsSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { isMemberName, parseListenAddress } from "../options/addresses.js";
import { ConfigurationError } from "../options/configuration-error.js";
import { type DataDirectory, openDataDirectory } from "../storage/data-directory.js";
import { UnusableDataDirectory } from "../storage/errors.js";
import { inspectLocked } from "./inspection.js";
import { makeDirectory } from "./new-cluster.js";
import { lockForReading } from "./reading-lock.js";
import type { Inspection, Recovered, RecoveryOptions } from "./report.js";

/** Names that do not make a directory count as non-empty, since the root of a file system has them. */
const IGNORED = new Set(["lost+found"]);

/**
 * Makes the data directory of a new cluster of one member from a survivor's, for when too few members are
 * left to ever elect a leader.
 *
 * Invariants:
 *
 * 1. Every entry in the survivor's log is kept, whether or not the survivor knew that it was committed. The
 *    lost members may have acknowledged it: a commit takes a majority, and the survivor may have been part of
 *    it. An elected leader commits what is in its log for the same reason. So no acknowledged write that the
 *    survivor has is lost; in return, a write whose client never learned its outcome may take effect.
 * 2. The survivor's directory is never written to, and no node can start on it meanwhile.
 * 3. The new directory gets its identity, without which no node starts on it, only when all else in it is
 *    durable.
 * 4. Nothing of the old cluster is continued: cluster, member, directory and history have new ids, the term
 *    is new, and so is the only member. Old members are refused by the cluster's id, clients that remember
 *    revisions, sessions or tokens by that of the history.
 * 5. Every revision from now on is above all that the old cluster ever gave, those included that the survivor
 *    lacks: they are fencing tokens, and what they protect outside the cluster remembers the highest one,
 *    whatever history it is from.
 *
 * `agree` is called with what the survivor holds before anything is made. Returns undefined if the answer is
 * no.
 * @throws UnusableDataDirectory when a node could not start on the survivor's directory, or the new one is
 * not empty.
 */
export async function recover(
  options: RecoveryOptions,
  agree: (survivor: Inspection) => Promise<boolean>,
): Promise<Recovered | undefined> {
  const { from, to } = options;
  checkMember(options);
  using lock = lockForReading(from);
  const survivor = inspectLocked(from, lock.inUse);
  checkSurvivor(survivor, options.force);
  checkTarget(from, to);
  if (!(await agree(survivor))) return undefined;
  return await filling(to, (target) => makeDirectory(options, survivor, target));
}

/** @throws ConfigurationError for an invalid name or address of the new member. */
export function checkMember({ name, peerAddress }: Pick<RecoveryOptions, "name" | "peerAddress">): void {
  if (!isMemberName(name)) {
    throw new ConfigurationError(`--name must be 1 to 64 letters, digits, "_", "." or "-"; got "${name}"`);
  }
  parseListenAddress(peerAddress, "--peer-address");
}

/** Opens an empty directory for `fill`, and empties it again if that fails. */
export async function filling(
  to: string,
  fill: (target: DataDirectory) => Promise<Recovered>,
): Promise<Recovered> {
  const target = openDataDirectory(to);
  try {
    return await fill(target);
  } catch (error) {
    for (const each of contentOf(to)) rmSync(join(to, each), { recursive: true, force: true });
    throw error;
  }
}

function checkSurvivor(
  { directory, inUse, identity, log, state, problems }: Inspection,
  force: boolean,
): void {
  const [problem] = problems;
  if (problem !== undefined && (inUse || !force)) {
    const advice = inUse
      ? ""
      : ". If no other surviving member has intact data, --force recovers the readable part";
    throw new UnusableDataDirectory(`cannot recover: ${problem}${advice}`);
  }
  // If the state is missing, the log has all the data only if it was never compacted.
  const tellsAll = state !== null || (log !== null && log.firstIndex === 1 && log.lastIndex > 0);
  if (tellsAll && identity?.standing !== "fresh") return;
  throw new UnusableDataDirectory(
    `${directory} contains nothing to recover: inspect the directories of the other members, or restore a backup into a new cluster`,
  );
}

function checkTarget(from: string, to: string): void {
  const inside = relative(realpathSync(from), resolve(to));
  if (!inside.startsWith("..")) {
    throw new UnusableDataDirectory(
      `${to} is inside ${from}, which must stay unchanged: choose another directory`,
    );
  }
  checkEmpty(to);
}

/** @throws UnusableDataDirectory unless the directory is empty or does not exist. */
export function checkEmpty(to: string): void {
  if (contentOf(to).length > 0) {
    throw new UnusableDataDirectory(`${to} is not empty: choose a new directory, or empty this one`);
  }
}

function contentOf(path: string): string[] {
  return existsSync(path) ? readdirSync(path).filter((name) => !IGNORED.has(name)) : [];
}
