// Imported before the server. Node.js restores its terminal on exit, and aborts if that is gone: the core
// dump would hold all secrets in memory. So the process ends by SIGHUP, as others do when their terminal is
// closed.
import { isatty } from "node:tty";

const terminals = [0, 1, 2].filter(isatty);

process.on("exit", () => {
  if (terminals.every(isatty)) return;
  process.removeAllListeners("SIGHUP");
  process.kill(process.pid, "SIGHUP");
  // The parent may have made this process ignore SIGHUP.
  process.kill(process.pid, "SIGKILL");
});
