import { diskStorage } from "../storage/disk-storage.js";
import { runServer } from "./server-process.js";

/** Resolves when the server with persistent storage has started. */
export const started: Promise<void> = runServer(diskStorage);
