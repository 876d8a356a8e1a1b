import { diskStorage } from "../storage/disk-storage.ts";
import { runServer } from "./server-process.ts";

/** Resolves when the server with persistent storage has started. */
export const started: Promise<void> = runServer(diskStorage);
