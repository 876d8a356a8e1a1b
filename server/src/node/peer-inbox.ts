import type { Logger } from "pino";
import type { PeerMessage } from "#proto";
import type { Message, Raft } from "../raft/index.ts";
import { toRaftMessage } from "../transport/peer-codec.ts";
import type { CommitNotices } from "./commit-notices.ts";
import type { DataFiles } from "./durability/data-files.ts";
import type { LogQueue } from "./durability/log-queue.ts";
import type { Lessor } from "./leases/lessor.ts";
import type { HeldHistory } from "./maintenance/held-history.ts";
import type { LowSpaceControl } from "./maintenance/low-space-control.ts";
import type { LinkSurvey } from "./members/leadership/link-survey.ts";
import type { PeerRoundTrips } from "./peer-round-trips.ts";
import type { ProposalRoute } from "./requests/proposal-route.ts";
import type { StateAgreement } from "./state-check/state-agreement.ts";
import type { TracedEntries } from "./traces/traced-entries.ts";

/** The receivers of incoming messages. */
export interface PeerInboxParts {
  readonly raft: Raft;
  readonly logQueue: Pick<LogQueue, "isFull">;
  readonly files: Pick<DataFiles, "admitted">;
  readonly proposalRoute: ProposalRoute;
  readonly leases: Lessor;
  readonly agreement: StateAgreement;
  readonly survey: LinkSurvey;
  readonly lowSpace: LowSpaceControl;
  readonly heldHistory: HeldHistory;
  readonly roundTrips: Pick<PeerRoundTrips, "received">;
  readonly notices: Pick<CommitNotices, "recordRequest" | "recordHeartbeat">;
  readonly logger: Logger;
  /** Undefined when tracing is off. */
  readonly tracing: TracedEntries | undefined;
}

/** Dispatches messages from peers: most of them to Raft, the rest to other parts. */
export class PeerInbox {
  readonly #parts: PeerInboxParts;

  constructor(parts: PeerInboxParts) {
    this.#parts = parts;
  }

  receive(from: number, messages: readonly PeerMessage[]): void {
    for (const each of messages) {
      const { message } = each;
      // Drop entries while the log write queue is full. The leader resends them, as after any lost message.
      if (message.case === "appendEntries" && this.#parts.logQueue.isFull) continue;
      this.#parts.tracing?.received(each);
      this.#receiveSenderStatus(from, message);
      if (message.case === "propose" || message.case === "readIndex")
        this.#parts.notices.recordRequest(from, performance.now());
      const raftMessage = toRaftMessage(message);
      if (raftMessage === undefined) this.#receiveOther(from, message);
      else this.#receiveOfRaft(from, raftMessage);
    }
  }

  #receiveOfRaft(from: number, message: Message): void {
    const admitted = this.#parts.files.admitted(message);
    if (admitted !== undefined) this.#parts.raft.step(from, admitted);
  }

  /** Handles the non-Raft data piggybacked on heartbeats and heartbeat responses. */
  #receiveSenderStatus(from: number, { case: kind, value }: PeerMessage["message"]): void {
    if (kind !== "heartbeat" && kind !== "heartbeatResult") return;
    const nowMs = performance.now();
    if (kind === "heartbeatResult") {
      this.#parts.lowSpace.record(from, value.diskLow);
      this.#parts.notices.recordHeartbeat(from, value.unwatched);
      this.#parts.roundTrips.received(from, nowMs);
    }
    const reporter = kind === "heartbeat" ? "leader" : from;
    this.#parts.heldHistory.record(reporter, Number(value.heldRevision), nowMs);
  }

  #receiveOther(from: number, message: PeerMessage["message"]): void {
    switch (message.case) {
      case "propose":
        this.#parts.proposalRoute.proposed(from, message.value);
        return;
      case "proposeRejected":
        this.#parts.proposalRoute.rejected(message);
        return;
      case "renewLeases":
      case "renewLeasesResult":
        this.#parts.leases.receive(from, message);
        return;
      case "linkProbe":
      case "linkProbeResult":
        this.#parts.survey.receive(from, message);
        return;
      case "stateSample":
      case "stateAnswer":
      case "stateVerdict":
        this.#parts.agreement.receive(from, message, performance.now());
        return;
      default:
        this.#parts.logger.warn({ from, message: message.case }, "ignored a message of an unknown kind");
    }
  }
}
