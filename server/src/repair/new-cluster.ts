import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { decodeBatch } from "../codec/command-codec.js";
import { freshHistoryId, freshIncarnation } from "../node/bootstrap/incarnation.js";
import { clusterIdOf, freshMemberId } from "../node/members/first-members.js";
import { freshFirstLeaseId } from "../node/requests/first-lease-id.js";
import { sessionless } from "../node/requests/proposals.js";
import { StateKeeper } from "../node/state/state-keeper.js";
import { encodeConfiguration, idText, type LogEntry, type LogPosition } from "../raft/index.js";
import type { DataDirectory } from "../storage/data-directory.js";
import { diskStorage } from "../storage/disk-storage.js";
import { syncDirectory, writeDurably } from "../storage/durable-file.js";
import { LogStore } from "../storage/log/log-store.js";
import { RECOVERY_FILE } from "./inspection.js";
import { entriesAfter } from "./log-tail.js";
import type { Inspection, Recovered, RecoveryOptions, RecoveryRecord } from "./report.js";
import { copyDatabase, readState } from "./state-inspection.js";

/**
 * How far above the survivor's revision the new cluster goes on: more changes than the lost members may have
 * made that the survivor lacks. `quorate backup restore` goes as far by default.
 */
const RAISED_BY = 1_000_000_000;

/**
 * Fills an empty directory with the state of a survivor, every entry of its log applied, and an empty log
 * that continues from there. The identity is written last, when all else is durable.
 */
export async function makeDirectory(
  { name, peerAddress }: RecoveryOptions,
  survivor: Inspection,
  directory: DataDirectory,
): Promise<Recovered> {
  // A log without an identity: if this is interrupted, no node starts on what is left.
  mkdirSync(directory.logFolder, { mode: 0o700 });
  const memberId = freshMemberId(name);
  const incarnation = freshIncarnation();
  const clusterId = clusterIdOf(incarnation, [{ name, address: peerAddress }]);
  const encoded = encodeConfiguration({
    members: [{ id: memberId, name, address: peerAddress, role: "voter" }],
  });
  const history = freshHistoryId();
  const begin = applyAll(survivor, directory, encoded, history);
  await beginLog(directory.logFolder, incarnation, begin);
  // Read back as the node will: an error should show now, not when somebody relies on it.
  const state = readState(directory.stateFile);
  if (state === undefined) throw new Error(`${directory.stateFile} holds no state`);
  const record = recordOf(survivor);
  writeDurably(join(directory.path, RECOVERY_FILE), `${JSON.stringify(record, undefined, 2)}\n`);
  const identity = { clusterId, memberId, name, incarnation, standing: "formed", founders: [] } as const;
  directory.identityFile.write({ ...identity, starts: 0, nonces: [] });
  syncDirectory(dirname(directory.path));
  const { revision, keys, leases } = state.report;
  return {
    directory: directory.path,
    name,
    history,
    memberId: idText(memberId),
    clusterId: idText(clusterId),
    revision,
    keys,
    leases,
    from: record,
  };
}

/**
 * Makes the state from a copy of the survivor's, if that can be read, and applies every later entry of the
 * log to it. Then come the new configuration, at an index and in a term that the old cluster never had,
 * revisions that it never had either, and the new history. Returns that position.
 */
function applyAll(
  { directory: from, state: found, log }: Inspection,
  directory: DataDirectory,
  configuration: Uint8Array,
  history: string,
): LogPosition {
  if (found !== null) copyDatabase(join(from, "state.db"), directory.stateFile);
  const state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
  const apply = ({ index, term, kind, data }: LogEntry): void => {
    const commands = kind === "commands" ? decodeBatch(data).commands : [];
    state.machine.apply(index, term, commands, kind === "configuration" ? data : undefined);
    state.flusher.flushIfDue();
  };
  if (log !== null) {
    const stands = { index: state.machine.appliedIndex, term: state.machine.appliedTerm };
    for (const entry of entriesAfter(join(from, "log"), stands)) apply(entry);
  }
  const { appliedIndex, appliedTerm, revision } = state.machine;
  const begin = { index: appliedIndex + 1, term: Math.max(appliedTerm, log?.term ?? 0) + 1 };
  const body = { kind: "raise", revision: revision + RAISED_BY } as const;
  const raise = { ...sessionless(body, undefined, ""), byOperator: true } as const;
  state.machine.apply(begin.index, begin.term, [raise], configuration);
  state.machine.renewHistory(history, freshFirstLeaseId());
  state.close();
  return begin;
}

/** An empty log that begins after everything in the state. */
async function beginLog(folder: string, owner: string, start: LogPosition): Promise<void> {
  const log = new LogStore(folder);
  try {
    log.belongTo(owner, false);
    log.write({ term: start.term, vote: 0 }, []);
    log.reset(start);
  } finally {
    log.close();
    await log.idle;
  }
}

function recordOf({ directory, identity, last, state, members }: Inspection): RecoveryRecord {
  return {
    time: new Date().toISOString(),
    from: directory,
    member: identity?.name ?? "",
    memberId: identity?.memberId ?? "",
    clusterId: identity?.clusterId ?? "",
    history: state?.history ?? null,
    last,
    members: members.map((member) => member.name),
  };
}
