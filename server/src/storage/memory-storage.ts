import { LogStore } from "./log/log-store.js";
import type { NodeStorage } from "./node-storage.js";
import { MemoryState } from "./state/memory-state.js";

/**
 * For servers inside a program's tests: it needs no native code. The log is on disk, in a directory that
 * nobody else uses; the state is not.
 */
export const memoryStorage: NodeStorage = {
  openLog: ({ logFolder }) => new LogStore(logFolder, { blocks: true }),
  openState: () => new MemoryState(),
};
