import { memoryStorage } from "../storage/memory-storage.js";
import { runServer } from "./server-process.js";

// The server that keeps nothing, and needs no native code.
runServer(memoryStorage);
