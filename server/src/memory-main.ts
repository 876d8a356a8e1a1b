#!/usr/bin/env node
import "./process/debugger-signal.js";
import "./process/lost-terminal.js";
import "./process/native-base64.js";

// As in main.ts.
await import("./process/memory-server.js");
