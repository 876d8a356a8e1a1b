import { diskStorage } from "../storage/disk-storage.js";
import { runServer } from "./server-process.js";

// The server that keeps its data.
runServer(diskStorage);
