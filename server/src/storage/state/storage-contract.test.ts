import { describe } from "vitest";
import { MemoryState } from "./memory-state.js";
import { temporaryDirectory as directory } from "./state.test-support.js";
import { testStorageContract } from "./storage-contract.test-support.js";
import { ThreadedState } from "./threaded-state.js";

describe("ThreadedState", () => testStorageContract({ directory, open: ThreadedState.open, hasFile: true }));

describe("MemoryState", () =>
  testStorageContract({ directory, open: () => new MemoryState(), hasFile: false }));
