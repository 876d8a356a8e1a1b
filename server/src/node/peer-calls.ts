import type { AdministerResponse, PeerMessage, SendSnapshotRequest } from "#proto";
import type { AdmissionState, Caller } from "../transport/handshake.ts";
import type { PeerLink } from "../transport/peer-link.ts";
import type { PeerReceiver } from "../transport/peer-service.ts";
import type { SnapshotProgress } from "../transport/snapshot-service.ts";
import type { NodeAssembly } from "./assembly.ts";
import { admissionOf } from "./bootstrap/admission.ts";
import { StartCheck } from "./bootstrap/start-check.ts";
import { filesLost } from "./failure.ts";
import type { AdministeredChange } from "./members/administration.ts";
import { Rejections } from "./members/rejections.ts";
import { RollbackReport } from "./members/rollback-report.ts";

/** Handles RPCs from peers and peer connection events. */
export class PeerCalls implements PeerReceiver {
  /** What the peer port needs to admit callers. */
  readonly admission: AdmissionState;
  /** Called when a member of another cluster mistakes this node for one of its own. */
  onForeignCaller: AdmissionState["onForeignCaller"] = () => undefined;
  readonly #parts: NodeAssembly;
  readonly #waitReason: () => string | undefined;
  readonly #rejections: Rejections;
  readonly #rollbacks: RollbackReport;

  /** `waitReason` returns the reason why the node is not participating yet, or undefined once it is. */
  constructor(parts: NodeAssembly, waitReason: () => string | undefined) {
    const { options, memberList, raft, outbox, leadership } = parts;
    this.#parts = parts;
    this.#waitReason = waitReason;
    this.#rollbacks = new RollbackReport(parts);
    this.#rejections = new Rejections({
      raft,
      sinceContactMs: (nowMs) => leadership.sinceContactMs(nowMs),
      electionTimeoutMs: options.electionTimeoutMs,
    });
    const startCheck = new StartCheck({
      isCalling: (id) => outbox.peers?.isCalling(id) === true,
      startAt: async (id) => (await outbox.peers?.discover(id))?.start,
    });
    this.admission = admissionOf(
      options,
      memberList,
      startCheck,
      waitReason,
      () => raft.leader,
      (id, address) => this.onForeignCaller(id, address),
    );
  }

  receive(from: number, messages: readonly PeerMessage[]): void {
    if (this.#waitReason() !== undefined) return;
    this.#parts.turns.input(() => {
      this.#parts.inbox.receive(from, messages);
      this.#rollbacks.check();
    });
  }

  /**
   * Called when a peer opens its stream. The peer may be a new member whose addition this node has not
   * received yet.
   */
  greeted(caller: Caller, source: string): void {
    this.#parts.outbox.peers?.accepted(caller, source);
    this.#parts.agreement.greeted(caller.id);
  }

  /**
   * Returns the outgoing connection to a peer, or undefined if this node is not participating in the cluster.
   */
  link(peer: number): PeerLink | undefined {
    return this.#parts.outbox.peers?.link(peer);
  }

  left(from: number): void {
    this.#parts.outbox.peers?.left(from);
  }

  async receiveSnapshot(from: number, piece: SendSnapshotRequest): Promise<SnapshotProgress> {
    if (this.#parts.turns.isStopped) throw new Error("this node is stopping");
    if (!this.#parts.files.admitsSnapshot()) throw new Error(filesLost.message);
    return await this.#parts.snapshotInstallation.receive(from, piece);
  }

  /**
   * Handles a membership change or leadership transfer forwarded by a node that considers this one the
   * leader.
   */
  administer(change: AdministeredChange, respond: (response: AdministerResponse) => void): void {
    this.#parts.turns.guard(() => this.#parts.administration.handleForwarded(change, respond));
  }

  /** See `Autopilot.replace`. */
  replace(id: number): string | undefined {
    let problem: string | undefined = "this node is stopping";
    this.#parts.turns.guard(() => {
      problem = this.#parts.autopilot.replace(id, performance.now());
    });
    return problem;
  }

  /** Called when messages to a peer were lost, so pending requests may never get a response. */
  lost(peer: number): void {
    const { raft, events } = this.#parts;
    raft.reportUnreachable(peer);
    if (peer === raft.leader) events.leaderUnreachable();
  }

  /** Called when the connection that carries entries to a peer breaks. */
  broken(peer: number): void {
    this.#parts.raft.reportBroken(peer);
  }

  /**
   * Called when both connections with a peer have closed. Lets a follower detect a dead leader without
   * waiting for the election timeout.
   */
  disconnected(peer: number): void {
    this.#parts.turns.input(() => this.#parts.raft.reportDisconnected(peer));
  }

  /**
   * Called when a peer reports that this node has been removed from the cluster, which may be before the
   * entry is applied locally.
   */
  removed(peer: number, details: string): void {
    if (!this.#rejections.isDecisive(peer, performance.now())) return;
    this.#parts.turns.guard(() => {
      this.#parts.decommission.begin(details);
      this.#parts.administration.removed();
    });
  }

  /** Called when a peer reports that it has recorded a different data directory for this member. */
  disowned(peer: number, message: string): void {
    if (this.#rejections.isDecisive(peer, performance.now())) this.#parts.publisher.disowned(message);
  }
}
