/**
 * Three nodes of a coordination service, on free ports of this machine and in a temporary folder, until
 * disposed of.
 */
export interface System extends AsyncDisposable {
  /** Its name, as in `--peers`. */
  readonly name: SystemName;
  /** Its name and version, for display. */
  readonly title: string;
  /** `host:port` for clients, of each node. */
  readonly endpoints: readonly string[];
  /** Each node's etcd endpoint, if it differs from its client endpoint. */
  readonly etcdEndpoints?: readonly string[];
  /** The URL of its SDK, for a build of Quorate other than this checkout. */
  readonly sdk?: string | undefined;
  /** Process id of each running node. */
  readonly pids: readonly number[];
  /** Index of the leader, and the store's revision, which counts the changes. */
  status(): Promise<{ readonly leader: number; readonly revision: number }>;
  /** Ends a node, and waits until it is gone. */
  end(index: number, signal: "SIGKILL" | "SIGTERM"): Promise<void>;
  /** Freezes a node, or lets it continue. */
  signal(index: number, signal: "SIGSTOP" | "SIGCONT"): void;
  /** Restarts a node that was ended. */
  launch(index: number): void;
  /** Waits until every node serves. */
  whole(): Promise<void>;
}

export type SystemName = "quorate" | "etcd" | "zookeeper";

/** A system installed on this machine. */
export interface Installed extends Pick<System, "name" | "title"> {
  readonly start: () => Promise<System>;
}
