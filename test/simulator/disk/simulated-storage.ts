import { openLog } from "../../../server/src/storage/log/open-log.js";
import type { NodeStorage } from "../../../server/src/storage/node-storage.js";
import { lockDirectory } from "./directory-lock.js";
import { SimulatedState } from "./simulated-state.js";

/**
 * Server storage on the current process's disk. The log uses the real implementation, and the state uses a
 * model of SQLite.
 */
export const simulatedStorage: NodeStorage = {
  openLog: (directory) => openLog(directory, lockDirectory),
  openState: (file) => SimulatedState.open(file),
};
