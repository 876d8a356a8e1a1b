// Imported first. Node.js restores the terminal when it exits, and aborts if the terminal is gone: that would
// leave a core dump with all secrets in memory. So the process ends like others whose terminal is closed.
import { isatty } from "node:tty";

const terminals = [0, 1, 2].filter(isatty);

process.on("exit", () => {
  if (terminals.every(isatty)) return;
  process.removeAllListeners("SIGHUP");
  process.kill(process.pid, "SIGHUP");
  // The parent process may have set that signal to be ignored.
  process.kill(process.pid, "SIGKILL");
});
