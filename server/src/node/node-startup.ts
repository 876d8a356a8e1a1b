import type { Logger } from "pino";
import type { DataDirectory } from "../storage/data-directory.js";
import type { Identity } from "../storage/identity/identity-file.js";
import type { Dialling } from "../transport/dialling.js";
import { Peers } from "../transport/peers.js";
import { ClusterBootstrap } from "./bootstrap/cluster-bootstrap.js";
import { survivorCheck } from "./bootstrap/survivor-check.js";
import type { Node } from "./node.js";

/** Starts a listening node's participation in its cluster: immediately, or once a new cluster has formed. */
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
   * Resolves once the node participates in Raft. Its peer port must be reachable by the other nodes.
   * @throws UnusableDataDirectory if the cluster has recorded a different data directory for this member.
   */
  async begin(onFatal: (error: unknown) => void): Promise<void> {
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
        onWaiting: (reason) => node.waitFor(reason),
        directory: this.#directory.path,
        self: identity,
      });
      await this.#bootstrap.run();
      if (this.#stopped) return;
      if (founders.length > 1) logger.info("all members of the new cluster have connected");
    }
    if (standing === "fresh") {
      // Mark the directory as in use after creating the log and before the first vote. From now on, a missing
      // log means data loss.
      this.#directory.identityFile.write({ ...identity, standing: "formed" });
    }
    const { memberList } = node;
    node.peerCalls.onMistaken = survivorCheck({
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
        onLost: (peer) => node.peerCalls.lost(peer),
        onBroken: (peer) => node.peerCalls.broken(peer),
        onDisconnected: (peer) => node.peerCalls.disconnected(peer),
        onRemoved: (peer, details) => node.peerCalls.removed(peer, details),
        onDisowned: (peer, details) => node.peerCalls.disowned(peer, details),
      }),
    );
  }

  stop(): void {
    this.#stopped = true;
    this.#bootstrap?.stop();
  }
}
