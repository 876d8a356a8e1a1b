import { memoryStorage } from "../storage/memory-storage.ts";
import { runServer } from "./server-process.ts";

// The server with in-memory state, which needs no native code.
void runServer(memoryStorage);
