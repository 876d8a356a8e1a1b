#!/usr/bin/env node
import "@quorate/common/debugger-signal";
import "@quorate/common/lost-terminal";
import "./process/native-base64.js";

// As in main.ts.
await import("./process/memory-server.js");
