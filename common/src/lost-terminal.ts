// Must be imported first. On exit, Node.js restores the terminal settings, and aborts if the terminal is
// gone, leaving a core dump with all secrets in memory. This module ends the process with SIGHUP instead.
import { isatty } from "node:tty";

const terminals = [0, 1, 2].filter(isatty);

process.on("exit", () => {
  if (terminals.every(isatty)) return;
  process.removeAllListeners("SIGHUP");
  process.kill(process.pid, "SIGHUP");
  // Fall back to SIGKILL, since the parent process may have set SIGHUP to be ignored.
  process.kill(process.pid, "SIGKILL");
});
