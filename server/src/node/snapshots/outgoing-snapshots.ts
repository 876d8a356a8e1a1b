import type { Logger } from "pino";
import type { Raft } from "../../raft/index.ts";
import type { PeerOutbox } from "../peer-outbox.ts";
import type { Turns } from "../turns.ts";
import type { SnapshotSender } from "./snapshot-sender.ts";

/** The dependencies of `OutgoingSnapshots`. */
export interface OutgoingSnapshotsParts {
  readonly raft: Raft;
  readonly sender: SnapshotSender;
  readonly outbox: Pick<PeerOutbox, "link">;
  readonly turns: Turns;
  readonly logger: Logger;
}

/** Sends the state to followers that are too far behind for the log, and reports the outcome to Raft. */
export class OutgoingSnapshots {
  readonly #parts: OutgoingSnapshotsParts;

  constructor(parts: OutgoingSnapshotsParts) {
    this.#parts = parts;
  }

  /** Sends a snapshot as the leader of `term`. */
  send(peer: number, term: number): void {
    const { sender, outbox, logger } = this.#parts;
    const link = outbox.link(peer);
    if (link === undefined) {
      this.#ended(peer, 0);
      return;
    }
    sender.send(link, term).then(
      (index) => this.#ended(peer, index),
      (error: unknown) => {
        logger.warn({ err: error, peer }, "a snapshot could not be sent");
        this.#ended(peer, 0);
      },
    );
  }

  /**
   * Reports the end of a transfer to Raft. `index` is that of the installed snapshot, or 0 if the transfer
   * failed.
   */
  #ended(peer: number, index: number): void {
    const { raft, turns } = this.#parts;
    turns.guard(() => raft.reportSnapshot(peer, index));
    turns.schedule();
  }
}
