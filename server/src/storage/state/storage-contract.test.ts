import { describe } from "vitest";
import { MemoryState } from "./memory-state.ts";
import { temporaryDirectory as directory } from "./state.test-support.ts";
import { testStorageContract } from "./storage-contract.test-support.ts";
import { ThreadedState } from "./threaded-state.ts";

describe("ThreadedState", () => testStorageContract({ directory, open: ThreadedState.open, hasFile: true }));

describe("MemoryState", () =>
  testStorageContract({ directory, open: () => new MemoryState(), hasFile: false }));
