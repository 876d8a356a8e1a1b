import { LogStore } from "./log/log-store.js";
import type { NodeStorage } from "./node-storage.js";
import { MemoryState } from "./state/memory-state.js";

/**
 * Storage for in-process test servers, which needs no native code. The log is on disk in a private directory,
 * and the state is in memory.
 */
export const memoryStorage: NodeStorage = {
  isVolatile: true,
  openLog: ({ logFolder }) => new LogStore(logFolder, { blocks: true }),
  openState: () => new MemoryState(),
};
