#!/usr/bin/env node
import "@quorate/common/debugger-signal";
import "@quorate/common/lost-terminal";
import "./process/native-base64.js";

// A dynamic import, so that signals are handled while the server loads: see main.ts.
await import("./process/memory-server.js");
