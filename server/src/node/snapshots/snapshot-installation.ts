import type { Logger } from "pino";
import type { SendSnapshotRequest } from "#proto";
import { type ConfigurationAt, decodeConfiguration, type LogPosition, type Raft } from "../../raft/index.ts";
import type { StateMeta } from "../../state-machine/index.ts";
import type { LogStore } from "../../storage/log/log-store.ts";
import type { SnapshotProgress } from "../../transport/snapshot-service.ts";
import type { PartEvents } from "../part.ts";
import type { StateKeeper } from "../state/state-keeper.ts";
import type { Turns } from "../turns.ts";
import type { ReceivedSnapshot, SnapshotReceiver } from "./snapshot-receiver.ts";

/** Dependencies of {@link SnapshotInstallation}. */
export interface SnapshotInstallationParts {
  readonly receiver: SnapshotReceiver;
  readonly raft: Raft;
  readonly log: Pick<LogStore, "announceInstall" | "reset">;
  /**
   * `state.machine` must not be read before the installation, because a live reference would keep the old
   * state in memory while the new one is built.
   */
  readonly state: Pick<
    StateKeeper,
    "appliedIndex" | "historyId" | "machine" | "checkCopy" | "verify" | "prepareInstall"
  >;
  /** Notifies the parts of the node. */
  readonly events: Pick<PartEvents, "installed">;
  readonly turns: Turns;
  readonly logger: Logger;
}

/** A received snapshot that Raft has accepted. */
interface Offered {
  /** Replaces the state with the one in the received file. */
  readonly replaceState: () => void;
  /** Called when the file is no longer needed. */
  readonly done: () => void;
}

/**
 * Installs a received snapshot, in this order:
 *
 * 1. `receive` takes its pieces, until the file is complete, durable and matches its checksum.
 * 2. `offer` reads the state in the file and asks Raft whether it is still wanted. If so, it waits until
 *    the current state is no longer written.
 * 3. `install`, when Raft has it in a Ready, replaces state and log with it, notifies the parts of the node,
 *    and lets the leader know.
 */
export class SnapshotInstallation {
  readonly #parts: SnapshotInstallationParts;
  #offered: Offered | undefined;

  constructor(parts: SnapshotInstallationParts) {
    this.#parts = parts;
  }

  /** Whether `install` may be called. */
  get isPrepared(): boolean {
    return this.#offered !== undefined;
  }

  /**
   * Receives a snapshot chunk. For the last chunk, resolves once the snapshot is installed or no longer
   * needed.
   */
  receive(from: number, piece: SendSnapshotRequest): Promise<SnapshotProgress> {
    const { receiver, raft, state, logger } = this.#parts;
    // A node that cannot copy its state cannot install one either, and need not be sent all of it first.
    state.checkCopy();
    // Every attempt begins with a request that has no data.
    if (piece.data.length === 0)
      logger.info({ peer: from, bytes: Number(piece.snapshot?.size) }, "receiving a snapshot");
    return receiver.receive(piece, {
      committedIndex: () => raft.status().commitIndex,
      install: (snapshot) => this.#offer(from, snapshot),
    });
  }

  async #offer(from: number, snapshot: ReceivedSnapshot): Promise<void> {
    const { receiver, raft, state, turns } = this.#parts;
    const { term, lastIndex, lastTerm } = snapshot;
    // Read completely before it replaces anything: a damaged state must not replace a good one.
    const received = await state.verify(receiver.file);
    checkHistory(state.historyId, received.historyId);
    const configuration = configurationOf(received.meta, snapshot);
    await new Promise<void>((done) => {
      turns.guard(() => {
        raft.step(from, { kind: "installSnapshot", term, lastIndex, lastTerm, configuration });
        if (!raft.hasSnapshotToInstall) return done();
        state.prepareInstall(receiver.file, received).then(
          (replaceState) => {
            this.#offered = { replaceState, done };
            turns.schedule();
          },
          (error: unknown) => turns.fail(error),
        );
      });
      turns.schedule();
    });
  }

  /**
   * Replaces the state and log with the offered snapshot. The snapshot is recorded in the log first, because
   * a crash midway leaves a log that ends before the state, and recovery must know that no entries were lost.
   */
  install(snapshot: LogPosition): void {
    const { log, state, events, logger } = this.#parts;
    const offered = this.#offered;
    if (offered === undefined) throw new Error("no snapshot was received");
    this.#offered = undefined;
    const { appliedIndex } = state;
    log.announceInstall(snapshot);
    offered.replaceState();
    log.reset(snapshot);
    const { revision, hash } = state.machine;
    events.installed({ index: snapshot.index, revision, hash });
    const lacked = snapshot.index - appliedIndex;
    const reason = `this node lacked ${lacked} entries, and the leader's log begins later`;
    logger.info({ index: snapshot.index, reason }, "installed a snapshot");
    offered.done();
  }
}

/**
 * Returns the cluster configuration of a received state.
 * @throws Error if the state is not the announced one, or has no configuration (a leader's first entries
 * always set one).
 */
function configurationOf(
  { appliedIndex, appliedTerm, configurationIndex, configuration }: StateMeta,
  { lastIndex, lastTerm }: ReceivedSnapshot,
): ConfigurationAt {
  if (appliedIndex !== lastIndex || appliedTerm !== lastTerm) {
    throw new Error(`the snapshot is at index ${appliedIndex}, not at ${lastIndex} as announced`);
  }
  return { index: configurationIndex, configuration: decodeConfiguration(configuration) };
}

/**
 * Checks a snapshot's history ID. The ID never changes, so a different or missing one indicates another
 * cluster.
 * @throws Error on a mismatch, so that the snapshot does not replace this node's data.
 */
function checkHistory(own: string, received: string): void {
  if (own === "" || own === received) return;
  throw new Error(
    `the snapshot has history ID ${received || "(none)"}, but this node's data has history ID ${own}`,
  );
}
