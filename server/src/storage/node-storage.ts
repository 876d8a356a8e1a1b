import type { StateStorage } from "../state-machine/index.ts";
import type { DataDirectory } from "./data-directory.ts";
import type { LogStore } from "./log/log-store.ts";

/** How a node keeps its log and its state. */
export interface NodeStorage {
  /** Throws if this storage cannot work on this machine. A server calls it before it creates any file. */
  requireSupport?(): void;

  /** Set if the data is not meant to outlive the process, so that losing its files loses nothing. */
  readonly isVolatile?: boolean;

  /**
   * Opens the log of a data directory, which this process then owns until the log is closed.
   * @throws UnusableDataDirectory if another process is using it; CorruptData if the log is corrupt.
   */
  openLog(directory: DataDirectory): LogStore;

  /**
   * Opens the state in a file, or an empty one when there is none. `report` is told of repairs.
   * @throws UnusableDataDirectory when it was written in another format, CorruptData when it is damaged.
   */
  openState(file: string, report?: (message: string) => void): StateStorage;

  /** Converts the state that an older version left, before a starting node opens it. */
  upgradeState?(directory: DataDirectory, report: (message: string) => void): void;
}
