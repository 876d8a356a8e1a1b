import { memoryStorage } from "../storage/memory-storage.js";
import { runServer } from "./server-process.js";

// The server with in-memory state, which needs no native code.
void runServer(memoryStorage);
