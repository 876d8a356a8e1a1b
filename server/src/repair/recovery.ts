import { existsSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { isMemberName, MEMBER_NAME_FORM } from "#common/member-name";
import { parseListenAddress } from "../options/addresses.ts";
import { ConfigurationError } from "../options/configuration-error.ts";
import { type DataDirectory, openDataDirectory } from "../storage/data-directory.ts";
import { requireDiskSupport } from "../storage/disk-support.ts";
import { UnusableDataDirectory } from "../storage/errors.ts";
import { InPlace } from "./in-place.ts";
import { inspectLocked } from "./inspection.ts";
import { makeDirectory } from "./new-cluster.ts";
import { lockForReading } from "./reading-lock.ts";
import type { Inspection, Recovered, RecoveryOptions } from "./report.ts";

/** Names that do not make a directory count as non-empty, since the root of a file system has them. */
const IGNORED = new Set(["lost+found"]);

/**
 * Creates the data directory of a new single-member cluster from a surviving member's directory, after a
 * permanent loss of quorum.
 *
 * Invariants:
 *
 * 1. Every entry in the survivor's log is kept, even if the survivor did not know it to be committed. It
 *    may have been committed by a majority that included the survivor; a new leader commits its log for
 *    the same reason. So no acknowledged write that the survivor holds is lost, but a write whose outcome
 *    was unknown may take effect.
 * 2. The survivor's files are never modified, and no node can start on them during recovery.
 * 3. The identity file, which a node needs to start, is written only after everything else is durable.
 * 4. The cluster, member, directory and history all get new IDs, and the term is new. The cluster ID
 *    excludes old members, and the history ID excludes clients with old revisions, sessions or tokens.
 * 5. All future revisions exceed every revision of the old cluster, including those that the survivor
 *    lacks. Revisions are fencing tokens, and external systems remember the highest one they have seen,
 *    regardless of the history ID.
 *
 * `agree` is called with a report on the survivor before anything is created. Returns undefined if it
 * declines.
 * @throws UnusableDataDirectory if a node could not start on the survivor's directory, or the new one is not
 * empty.
 */
export async function recover(
  options: RecoveryOptions,
  agree: (survivor: Inspection) => Promise<boolean>,
): Promise<Recovered | undefined> {
  const { from, to } = options;
  requireDiskSupport();
  checkMember(options);
  using inPlace = options.inPlace === true ? InPlace.open(to) : undefined;
  using lock = lockForReading(from);
  const survivor = inspectLocked(from, lock.inUse);
  checkSurvivor(survivor, options.force);
  if (inPlace === undefined) checkTarget(from, to);
  if (!(await agree(survivor))) return undefined;
  return await fillDirectory(inPlace ?? to, (target) => makeDirectory(options, survivor, target));
}

/** @throws ConfigurationError for an invalid name or address of the new member. */
export function checkMember({ name, peerAddress }: Pick<RecoveryOptions, "name" | "peerAddress">): void {
  if (!isMemberName(name)) {
    throw new ConfigurationError(`--name must be ${MEMBER_NAME_FORM}; got "${name}"`);
  }
  parseListenAddress(peerAddress, "--peer-address");
}

/** Opens an empty directory for `fill`, and empties it again if that fails. */
export async function fillDirectory(
  to: string | InPlace,
  fill: (target: DataDirectory) => Promise<Recovered>,
): Promise<Recovered> {
  if (to instanceof InPlace) return await to.replace(fill);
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
  const isComplete = state !== null || (log !== null && log.firstIndex === 1 && log.lastIndex > 0);
  if (isComplete && identity?.standing !== "fresh") return;
  throw new UnusableDataDirectory(
    `${directory} contains nothing to recover: inspect the directories of the other members, or restore a backup into a new cluster`,
  );
}

function checkTarget(from: string, to: string): void {
  const inside = relative(realpathSync(from), resolve(to));
  if (!inside.startsWith("..")) {
    throw new UnusableDataDirectory(
      `${to} is inside ${from}, which must stay unchanged: choose another directory, or add --in-place`,
    );
  }
  checkEmpty(to);
}

/** @throws UnusableDataDirectory unless the directory is empty or does not exist. */
export function checkEmpty(to: string): void {
  if (contentOf(to).length > 0) {
    throw new UnusableDataDirectory(
      `${to} is not empty: choose a new directory, or add --in-place, which keeps its data in a subdirectory`,
    );
  }
}

function contentOf(path: string): string[] {
  return existsSync(path) ? readdirSync(path).filter((name) => !IGNORED.has(name)) : [];
}
