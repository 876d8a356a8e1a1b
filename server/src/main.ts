#!/usr/bin/env node
import "@quorate/common/debugger-signal";
import "@quorate/common/lost-terminal";
import "./process/native-base64.js";

try {
  // A dynamic import: static ones are all loaded before the first line runs, and signals would go unhandled
  // meanwhile.
  await import("./process/disk-server.js");
} catch (error) {
  if (!(error instanceof Error && "code" in error && error.code === "EMFILE")) throw error;
  process.stderr.write(
    "quorate server: the open file limit is too low to start the server: raise the limit (`ulimit -n 65536`, or LimitNOFILE= of its systemd unit)\n",
  );
  process.exit(3);
}
