import { levelOf } from "@quorate/common/feature-levels";
import type { ServerOptions } from "../../../server/src/options/server-options.js";
import type { RunningServer } from "../../../server/src/server.js";
import type { SimulatedDisk } from "../disk/simulated-disk.js";
import { NEWEST_VERSION } from "../run/versions.js";
import type { Process } from "../world/process.js";
import type { RaftView } from "./raft-view.js";

/** A server of the cluster: the state that outlives its process, and the process while it runs. */
export interface SimulatedNode {
  readonly name: string;
  readonly disk: SimulatedDisk;
  readonly logEntriesKept: number;
  /** Its configured zone and leader priority. */
  readonly zone: string;
  readonly leaderPriority: number;
  /** The initial cluster it was given; empty for a node that joins. */
  readonly initialCluster: ServerOptions["initialCluster"];
  /** Whether it is started as a node that joins. */
  joins: boolean;
  /** Its peer port from the next start on; `initialCluster` stays unchanged, here and on the other nodes. */
  peerPort: number;
  /** The version it is started with, identified by the newest command format that it knows. */
  version: number;
  process: Process | undefined;
  server: RunningServer | undefined;
  view: RaftView | undefined;
  boots: number;
  /** Its member id, once known. */
  id: number | undefined;
  /** Never restarted: removed from the cluster, or its disk is gone. */
  retired: boolean;
  /** Its removal from the cluster was requested. */
  leaving: boolean;
  /** Its data were destroyed: its process must refuse to start. */
  damaged: boolean;
  /** Whether a supervisor restarts it when it ends by itself. */
  supervised: boolean;
}

/** Whether the node runs an older version than the newest. */
export function isOlder({ version }: SimulatedNode): boolean {
  return version < NEWEST_VERSION;
}

/** Whether a version can read the newest configuration in its log. */
export function canRead(version: number, view: RaftView): boolean {
  return version >= levelOf("addressChanges") || !view.isReaddressed;
}

/** Data directory of every node. */
export const DATA_ROOT = "/data";

export const CLIENT_PORT = 7_400;
export const PEER_PORT = 7_401;
export const HTTP_PORT = 7_402;
export const ETCD_PORT = 2_379;
/** A member that moves switches between the two ports. */
const OTHER_PEER_PORT = 7_411;

export function clientAddress(name: string): string {
  return `${name}:${CLIENT_PORT}`;
}

export function etcdAddress(name: string): string {
  return `${name}:${ETCD_PORT}`;
}

export function peerAddress(name: string): string {
  return `${name}:${PEER_PORT}`;
}

/** The port that a node moves to. */
export function nextPeerPort({ peerPort }: SimulatedNode): number {
  return peerPort === PEER_PORT ? OTHER_PEER_PORT : PEER_PORT;
}
