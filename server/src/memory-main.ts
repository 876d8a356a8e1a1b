#!/usr/bin/env node
// The entry point of a server that keeps its state in memory.
import "#common/debugger-signal";
import "#common/lost-terminal";
import "#common/node-version";

// A dynamic import, so that signals are handled while the server loads: see main.ts.
void import("./process/memory-server.ts");
