import { openLog } from "../../../server/src/storage/log/open-log.ts";
import type { NodeStorage } from "../../../server/src/storage/node-storage.ts";
import { lockDirectory } from "./directory-lock.ts";
import { SimulatedState } from "./simulated-state.ts";

/**
 * Server storage on the current process's disk. The log uses the real implementation, and the state uses a
 * model of SQLite.
 */
export const simulatedStorage: NodeStorage = {
  openLog: (directory) => openLog(directory, lockDirectory),
  openState: (file) => SimulatedState.open(file),
};
