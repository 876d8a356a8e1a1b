import type { NodeStatus } from "#sdk";
import type { Api } from "../apis/api.ts";
import type { ClientProcesses } from "../clients/client-processes.ts";
import type { Credentials } from "./security.ts";

/** The interface of the cluster under test, whether or not the suite started it. */
export interface Subject {
  /** The nodes' names. */
  readonly names: readonly string[];
  /** The credentials of clients; empty without authentication. */
  readonly credentials: Credentials;
  /** The credentials of its administrator; undefined if unknown to the suite. */
  readonly administrator?: Credentials;
  /** The child processes in which clients run. */
  readonly clientProcesses: ClientProcesses;
  /**
   * Returns the node's client endpoint for the given API. If the cluster has zones, the client is in that of
   * the node `beside`, or by default in the node's own.
   */
  endpointOf(name: string, api: Api, beside?: string): string;
  /** Starts the servers that are not running, if the suite manages them. */
  restart(): void;
  /** Resolves to true once every node is ready, or to false when a server is gone or the timeout passes. */
  waitUntilReady(timeoutMs: number, signal: AbortSignal): Promise<boolean>;
  /** The status of each node that responds through the native API. */
  statuses(): Promise<NodeStatus[]>;
  /** Descriptions of server problems: unexpected exits, or a member that could not be added or removed. */
  readonly problems: readonly string[];
  /** Disconnects from the cluster, and stops it if the suite started it. */
  close(): Promise<void>;
}
