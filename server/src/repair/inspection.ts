import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decodeConfiguration, idText, type LogPosition } from "../raft/index.ts";
import { RECOVERY_FILE } from "../storage/data-directory.ts";
import { UnusableDataDirectory } from "../storage/errors.ts";
import { type Identity, IdentityFile } from "../storage/identity/identity-file.ts";
import { sqliteDriver } from "../storage/sqlite-driver.ts";
import { type InspectedLog, inspectLog } from "./log-inspection.ts";
import { lockForReading } from "./reading-lock.ts";
import type { IdentityReport, Inspection, MemberReport, RecoveryRecord } from "./report.ts";
import { startProblems } from "./start-problems.ts";
import { type InspectedState, inspectState } from "./state-inspection.ts";

/**
 * Inspects a data directory, even a damaged one, without modifying it. Operating system errors are rethrown
 * unchanged.
 * @throws UnusableDataDirectory if it does not exist, is not readable or contains no node data.
 */
export function inspect(path: string): Inspection {
  // Load SQLite first, so that its absence is not reported as damage.
  sqliteDriver();
  using lock = lockForReading(path);
  const found = inspectLocked(path, lock.inUse);
  // Reject a directory without node data instead of reporting it as startable: the user may have given the
  // data directory's parent by mistake.
  if (
    !found.inUse &&
    found.identity === null &&
    found.log === null &&
    found.state === null &&
    found.problems.length === 0
  ) {
    throw new UnusableDataDirectory(`${path} is not a data directory: pass the node's --data-dir`);
  }
  return found;
}

/** Inspects a directory for a caller that holds its lock, or failed to get it. */
export function inspectLocked(path: string, inUse: boolean): Inspection {
  const identity = identityOf(path);
  const base = {
    directory: path,
    inUse,
    identity: identity === undefined ? null : identityReport(identity),
    recovered: recordIn(path),
  };
  if (inUse) {
    const problem = `${path} is in use by a running process: use \`quorate status\` to query the node, or stop it for a full inspection`;
    return { ...base, last: NOTHING, log: null, state: null, members: [], problems: [problem] };
  }
  const folder = join(path, "log");
  if (!existsSync(folder) && existsSync(join(path, "log.db"))) {
    throw new UnusableDataDirectory(
      `${path} has a log of data format 2: start its node once to migrate it, which works without the other nodes; then stop the node and inspect it again`,
    );
  }
  const state = inspectState(join(path, "state.db"));
  const appliedIndex = state.found?.report.appliedIndex ?? 0;
  const log = existsSync(folder)
    ? inspectLog(folder, identity?.standing === "fresh", appliedIndex)
    : undefined;
  return {
    ...base,
    last: lastOf(log, state.found),
    log: log?.report ?? null,
    state: state.found?.report ?? null,
    members: membersOf(identity, log, state.found),
    problems: startProblems({
      path,
      identity,
      log,
      state: state.found,
      stateDamage: state.damage,
    }),
  };
}

const NOTHING: LogPosition = { term: 0, index: 0 };

/** The last entry position. If the state is newer than the log, a starting node drops the log. */
function lastOf(log: InspectedLog | undefined, state: InspectedState | undefined): LogPosition {
  const logged = log === undefined ? NOTHING : { term: log.report.lastTerm, index: log.report.lastIndex };
  const applied =
    state === undefined ? NOTHING : { term: state.report.appliedTerm, index: state.report.appliedIndex };
  const ahead = applied.term - logged.term || applied.index - logged.index;
  return ahead > 0 ? applied : logged;
}

/**
 * Returns the directory's identity, or undefined if it is missing or unreadable. `startProblems` reports the
 * reason.
 */
function identityOf(path: string): Identity | undefined {
  const file = new IdentityFile(path);
  try {
    return file.exists ? file.read() : undefined;
  } catch (error) {
    if (error instanceof UnusableDataDirectory) return undefined;
    throw error;
  }
}

function identityReport({
  name,
  memberId,
  clusterId,
  standing,
  incarnation,
  starts,
}: Identity): IdentityReport {
  return { name, memberId: idText(memberId), clusterId: idText(clusterId), standing, incarnation, starts };
}

/**
 * Returns the members of the latest configuration, taken from the log, the state or the initial member list.
 */
function membersOf(
  identity: Identity | undefined,
  log: InspectedLog | undefined,
  state: InspectedState | undefined,
): MemberReport[] {
  const applied = state?.machine.configurationIndex ?? 0;
  const logged = log?.configuration;
  const encoded =
    logged !== undefined && logged.index > applied ? logged.encoded : state?.machine.configuration;
  const members =
    encoded === undefined || encoded.length === 0
      ? (identity?.founders ?? []).map((founder) => ({ ...founder, role: "voter" as const }))
      : decodeConfiguration(encoded).members;
  return members
    .map(({ name, id, role, address }) => ({ name, memberId: idText(id), role, peerAddress: address }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

function recordIn(path: string): RecoveryRecord | null {
  const file = join(path, RECOVERY_FILE);
  if (!existsSync(file)) return null;
  try {
    const record: RecoveryRecord = JSON.parse(readFileSync(file, "utf8"));
    return record;
  } catch {
    // This file is only informational.
    return null;
  }
}
