import { constants, setPriority } from "node:os";

// For this process, which runs one file, and for the threads that it starts.
setPriority(constants.priority.PRIORITY_LOW);
