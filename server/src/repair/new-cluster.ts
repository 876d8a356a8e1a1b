import { existsSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { decodeBatch } from "../codec/command-codec.ts";
import { newHistoryId, newIncarnation } from "../node/bootstrap/incarnation.ts";
import { clusterIdOf, newMemberId } from "../node/members/first-members.ts";
import { newFirstLeaseId } from "../node/requests/first-lease-id.ts";
import { sessionless } from "../node/requests/proposals.ts";
import { isDeltaFull } from "../node/state/state-flusher.ts";
import type { MemberAddress } from "../options/addresses.ts";
import { ConfigurationError } from "../options/configuration-error.ts";
import { encodeConfiguration, idText, type LogPosition } from "../raft/index.ts";
import { type CommandBody, inheritedUsersKey, StateMachine } from "../state-machine/index.ts";
import { type DataDirectory, RECOVERY_FILE, requireTls, TLS_FILE } from "../storage/data-directory.ts";
import { syncDirectory, writeDurably } from "../storage/durable-file.ts";
import { LogStore } from "../storage/log/log-store.ts";
import { StateFile } from "../storage/state/state-file.ts";
import { entriesAfter } from "./log-tail.ts";
import type { Inspection, Recovered, RecoveryOptions, RecoveryRecord, RestoreOptions } from "./report.ts";
import { copyDatabase, readState } from "./state-inspection.ts";

/**
 * The number of revisions that the new cluster skips, which is more than the surviving member can have
 * missed. `quorate backup restore` skips as many by default.
 */
export const RAISED_BY = 1_000_000_000;

/**
 * Converts a state for the new cluster. Sets the new configuration at the next index in a term after
 * `lastTerm`, a `revision` that the old cluster never reached, and a new history ID. Returns the
 * configuration's log position.
 */
type Renew = (
  machine: StateMachine,
  from: { readonly lastTerm: number; readonly revision: number },
) => LogPosition;

/** The durable state of a new cluster, and its origin. */
interface FirstState extends Pick<Recovered, "revision" | "keys" | "leases" | "authentication"> {
  readonly begin: LogPosition;
  readonly record: RecoveryRecord;
  /** The members of the old cluster. */
  readonly members: readonly MemberAddress[];
}

/** Fills an empty directory with a survivor's state, after applying every entry in its log. */
export function makeDirectory(
  options: RecoveryOptions,
  survivor: Inspection,
  directory: DataDirectory,
): Promise<Recovered> {
  return foundCluster({ ...options, isOnlyNode: true }, directory, async (renew) => {
    if (existsSync(join(survivor.directory, TLS_FILE))) requireTls(directory.path);
    const begin = applyAll(survivor, directory, renew);
    // Read the state back as the node will, so that any error surfaces now rather than at startup.
    const state = readState(directory.stateFile);
    if (state === undefined) throw new Error(`${directory.stateFile} holds no state`);
    const members = survivor.members.map(({ name, peerAddress }) => ({ name, address: peerAddress }));
    const authentication = state.machine.auth.isOn;
    return { ...state.report, authentication, begin, record: recordOf(survivor), members };
  });
}

/**
 * Fills an empty directory with the state that `makeState` writes, and an empty log that continues from
 * there. The identity is written last, when all else is durable.
 */
export async function foundCluster(
  { name, peerAddress, isOnlyNode = false }: Pick<RestoreOptions, "name" | "peerAddress" | "isOnlyNode">,
  directory: DataDirectory,
  makeState: (renew: Renew) => Promise<FirstState>,
): Promise<Recovered> {
  // Create the log folder first. A node refuses to start on a log without an identity, so an interruption is
  // safe.
  mkdirSync(directory.logFolder, { mode: 0o700 });
  const memberId = newMemberId(name);
  const incarnation = newIncarnation();
  const clusterId = clusterIdOf(incarnation, [{ name, address: peerAddress }]);
  const encoded = encodeConfiguration({
    members: [{ id: memberId, name, address: peerAddress, role: "voter" }],
  });
  const history = newHistoryId();
  const made = await makeState(renewal(encoded, history));
  const { begin, record, members, revision, keys, leases, authentication } = made;
  await beginLog(directory.logFolder, incarnation, begin);
  writeDurably(join(directory.path, RECOVERY_FILE), `${JSON.stringify(record, undefined, 2)}\n`);
  const identity = { clusterId, memberId, name, incarnation, standing: "formed", founders: [] } as const;
  const peers = members.some(({ address }) => address === peerAddress) ? members : [];
  const restored = { history: record.history ?? "", members: record.members, peers, isChosen: isOnlyNode };
  directory.identityFile.write({ ...identity, starts: 0, nonces: [], restored });
  syncDirectory(dirname(directory.path));
  return {
    directory: directory.path,
    name,
    history,
    memberId: idText(memberId),
    clusterId: idText(clusterId),
    revision,
    keys,
    leases,
    authentication,
    from: record,
  };
}

/**
 * Makes the state from a copy of the survivor's, if that can be read, and applies every later entry of the
 * log to it. Returns the position at which the new cluster begins.
 */
function applyAll(
  { directory: from, state: found, log }: Inspection,
  directory: DataDirectory,
  renew: Renew,
): LogPosition {
  if (found !== null) copyDatabase(join(from, "state.db"), directory.stateFile);
  const store = StateFile.open(directory.stateFile);
  try {
    const machine = StateMachine.open(store.load(), store);
    const flush = (): void => {
      store.write(machine.takeDelta());
      store.sync();
      machine.changeLog.trim(machine.lastSeq);
    };
    const applied = { index: machine.appliedIndex, term: machine.appliedTerm };
    for (const { index, term, kind, data } of log === null ? [] : entriesAfter(join(from, "log"), applied)) {
      const batch = kind === "commands" ? decodeBatch(data) : undefined;
      machine.apply(
        index,
        term,
        batch?.commands ?? [],
        kind === "configuration" ? data : undefined,
        batch?.stamp,
      );
      if (isDeltaFull(machine)) flush();
    }
    const begin = renew(machine, { lastTerm: log?.term ?? 0, revision: machine.revision + RAISED_BY });
    flush();
    return begin;
  } finally {
    store.close();
  }
}

function renewal(configuration: Uint8Array, history: string): Renew {
  return (machine, { lastTerm, revision }) => {
    const begin = { index: machine.appliedIndex + 1, term: Math.max(machine.appliedTerm, lastTerm) + 1 };
    const bodies = [...inheritedUsersCommands(machine), { kind: "raise", revision } as const];
    const commands = bodies.map(
      (body) => ({ ...sessionless(body, undefined, ""), byOperator: true }) as const,
    );
    machine.apply(begin.index, begin.term, commands, configuration);
    if (machine.revision < revision) {
      throw new ConfigurationError(`cannot raise the revision to ${revision}: the limit is 2^52`);
    }
    machine.renewHistory(history, newFirstLeaseId());
    return begin;
  };
}

/**
 * Returns the commands that write {@link inheritedUsersKey} if it is needed, also in a store that is full.
 */
function inheritedUsersCommands({ auth, limits }: StateMachine): CommandBody[] {
  if (auth.isOn || !auth.hasUsers) return [];
  const put = { kind: "put", key: inheritedUsersKey, value: "1", lease: 0 } as const;
  return [
    { kind: "limits", ...limits, spaceBytesMax: 0 },
    { ...put, sequential: false, returnPrevious: false, ignoreValue: false, ignoreLease: false },
    { kind: "limits", ...limits },
  ];
}

/** Creates an empty log that starts after the state's last applied entry. */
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
