import type { Logger } from "pino";
import type { DataDirectory } from "../storage/data-directory.ts";
import type { Identity } from "../storage/identity/identity-file.ts";
import type { Dialling } from "../transport/dialling.ts";
import { Peers } from "../transport/peers.ts";
import { ClusterBootstrap } from "./bootstrap/cluster-bootstrap.ts";
import type { Installation } from "./bootstrap/installation.ts";
import { checkNoSuccessor } from "./bootstrap/successor-check.ts";
import { survivorCheck } from "./bootstrap/survivor-check.ts";
import type { Node } from "./node.ts";

/**
 * Starts a node's participation in its cluster. The node has already opened its log and listens for peers,
 * but rejects their Raft messages until the last of these steps:
 *
 * 1. An initial member (one of `founders`) whose data directory is still `fresh` waits until every other
 *    initial member has recorded the directory's random ID, its incarnation. The directory may be new because
 *    a disk was lost, and a member that has forgotten its votes must not vote again. A peer that knows
 *    another incarnation therefore fails the start. Members that were added later skip this step.
 * 2. A `fresh` directory is durably marked `formed`. This follows step 1, so that a node that crashes there
 *    repeats it. It precedes the first vote, because a `fresh` directory is assumed to hold nothing of value.
 * 3. `survivorCheck` is installed. Step 1 also succeeds if all initial members have lost their data, and they
 *    then form a second cluster. The check stops this node if a member that was added to the first cluster
 *    calls it, and still has a leader.
 * 4. The node dials its peers and starts Raft's clock. Its calls carry its incarnation and its lineage (the
 *    process starts on the directory), by which peers detect a lost or copied directory.
 * 5. `checkNoSuccessor` asks the other members whether a restore has replaced this cluster.
 */
export class NodeStartup {
  readonly #node: Node;
  readonly #identity: Identity;
  readonly #directory: DataDirectory;
  readonly #logger: Logger;
  readonly #dialling: Dialling;
  #bootstrap: ClusterBootstrap | undefined;
  #stopped = false;

  /** `dialling`: how to dial the other nodes. */
  constructor(node: Node, identity: Identity, directory: DataDirectory, logger: Logger, dialling: Dialling) {
    this.#dialling = dialling;
    this.#node = node;
    this.#identity = identity;
    this.#directory = directory;
    this.#logger = logger;
  }

  /**
   * Makes the node participate in Raft, unless it is stopped first. Peers must be able to reach its port.
   * @throws UnusableDataDirectory if the cluster has recorded a different data directory for this member, or
   * a restore has replaced the cluster.
   */
  async begin(installation: Installation, onFatal: (error: unknown) => void): Promise<void> {
    const node = this.#node;
    const identity = this.#identity;
    const logger = this.#logger;
    const dialling = this.#dialling;
    const { clusterId, memberId, incarnation, standing, founders } = identity;
    const [nonce = "", ...before] = identity.nonces;
    const lineage = { number: identity.starts, nonce, before };
    const { timing, scope } = node.peerCalls.admission;
    const self = { clusterId, from: memberId, incarnation, lineage, timing, scope };
    const handshake = { ...self, address: node.peerAddress, readdressed: false };
    if (standing === "fresh" && founders.length > 0) {
      const others = node.memberList.peersOf(node.memberList.applied.configuration);
      this.#bootstrap = new ClusterBootstrap({
        others,
        handshake,
        logger,
        dialling,
        onWaiting: (reason) => node.setWaitReason(reason),
        directory: this.#directory.path,
        self: identity,
      });
      await this.#bootstrap.run();
      if (this.#stopped) return;
      if (founders.length > 1) logger.info("all members of the new cluster have connected");
    }
    if (identity.restored !== undefined)
      this.#directory.identityFile.write({ ...identity, restored: undefined });
    if (standing === "fresh") {
      // Mark the directory as in use after creating the log and before the first vote. From now on, a missing
      // log means data loss.
      this.#directory.identityFile.write({ ...identity, standing: "formed" });
    }
    const { memberList } = node;
    node.peerCalls.onForeignCaller = survivorCheck({
      identity,
      directory: this.#directory,
      scope,
      memberList,
      handshake,
      dialling,
      onFatal,
    });
    node.start(
      new Peers({
        self,
        logger,
        dialling,
        evidenceOf: (peer) => ({
          historyId: memberList.historyId,
          incarnation: memberList.incarnationOf(peer) ?? "",
        }),
        lastSeen: memberList,
        onMessagesLost: (peer) => node.peerCalls.lost(peer),
        onBroken: (peer) => node.peerCalls.broken(peer),
        onDisconnected: (peer) => node.peerCalls.disconnected(peer),
        onRemoved: (peer, details) => node.peerCalls.removed(peer, details),
        onDisowned: (peer, details) => node.peerCalls.disowned(peer, details),
      }),
    );
    await checkNoSuccessor(node, installation, dialling);
  }

  stop(): void {
    this.#stopped = true;
    this.#bootstrap?.stop();
  }
}
