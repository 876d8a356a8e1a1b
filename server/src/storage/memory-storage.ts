import { LogStore } from "./log/log-store.ts";
import type { NodeStorage } from "./node-storage.ts";
import { MemoryState } from "./state/memory-state.ts";

/**
 * Storage for in-process test servers, which needs no native code. The log is on disk in a private directory,
 * and the state is in memory.
 */
export const memoryStorage: NodeStorage = {
  isVolatile: true,
  openLog: ({ logFolder }) => new LogStore(logFolder, { blocks: true }),
  openState: () => new MemoryState(),
};
