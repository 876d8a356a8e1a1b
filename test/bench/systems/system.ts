import type { Access } from "../load/scenario.ts";

/**
 * A three-node cluster of a coordination service. It runs on free local ports in a temporary folder until it
 * is disposed of.
 */
export interface System extends AsyncDisposable {
  /** The name used in `--peers`. */
  readonly name: SystemName;
  /** Display name, including the version. */
  readonly title: string;
  /** Each node's client address, as `host:port`. */
  readonly endpoints: readonly string[];
  /** Each node's etcd endpoint, if it differs from its client endpoint. */
  readonly etcdEndpoints?: readonly string[];
  /** Module URL of the SDK. Set only for a Quorate build from another checkout. */
  readonly sdk?: string | undefined;
  /** How the application connects, if the system was started with `startSecured`. */
  readonly access?: Access;
  /** Process id of each running node. */
  readonly pids: readonly number[];
  /** Returns the index of the leader node and the store's revision, which counts its changes. */
  status(): Promise<{ readonly leader: number; readonly revision: number }>;
  /** Signals a node and waits for it to exit. */
  end(index: number, signal: "SIGKILL" | "SIGTERM"): Promise<void>;
  /** Pauses or resumes a node. */
  signal(index: number, signal: "SIGSTOP" | "SIGCONT"): void;
  /** Restarts a stopped node. */
  launch(index: number): void;
  /** Waits until every node serves. */
  whole(): Promise<void>;
}

export type SystemName = "quorate" | "etcd" | "zookeeper";

/** The files for mTLS on the client ports. */
export interface Security {
  readonly ca: string;
  readonly node: { readonly cert: string; readonly key: string };
  readonly client: { readonly cert: string; readonly key: string };
  /** If set, authentication is on, and this is the password of the user root. */
  readonly password: string | undefined;
}

/** A system installed on this machine. */
export interface Installed extends Pick<System, "name" | "title"> {
  /** The version of a baseline. */
  readonly version?: string | undefined;
  /** ZooKeeper ignores `security`. */
  readonly start: (security?: Security) => Promise<System>;
  /** Starts a cluster with the protection that `quorate init` sets up. Absent for ZooKeeper. */
  readonly startSecured?: () => Promise<System>;
}
