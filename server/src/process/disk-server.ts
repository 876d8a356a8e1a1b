import { diskStorage } from "../storage/disk-storage.js";
import { runServer } from "./server-process.js";

// The server with persistent storage.
runServer(diskStorage);
