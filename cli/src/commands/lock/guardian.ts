// This process starts a command that may run only under an ownership, and outlives `quorate` until the
// command has ended. It exists because `quorate` may be killed without notice (SIGKILL, the OOM killer), and
// the command must not go on without the lock. The IPC channel closes whenever `quorate` ends, for whatever
// reason.
//
// Arguments: the grace in milliseconds, whether the command leads its own process group ("group") or stays in
// the foreground group of a terminal ("terminal"), then the command.
import "@quorate/common/debugger-signal";
import { spawn } from "node:child_process";
import { forwardedSignals } from "../../signals/signals.js";
import type { GuardianMessage } from "./guardian-message.js";

const [graceMs, place, program, ...args] = process.argv.slice(2);
if (program === undefined) throw new Error("the guardian needs a command");
const ownGroup = place === "group";

// Signals to the group are for the command. Without a listener they would end this process, and nobody would
// watch the command.
for (const signal of forwardedSignals) process.on(signal, () => {});

function sendToParent(message: GuardianMessage): Promise<void> {
  return new Promise((resolve) => {
    if (process.send === undefined || !process.connected) resolve();
    else process.send(message, () => resolve());
  });
}

// Registered before the command starts, so that it never runs unwatched.
let onOrphaned = (): void => process.exit(0);
process.once("disconnect", () => onOrphaned());
if (!process.connected) process.exit(0);

const child = spawn(program, args, { stdio: "inherit", detached: ownGroup });

function signalCommand(signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  try {
    process.kill(ownGroup ? -child.pid : child.pid, signal);
  } catch {
    // It has already ended.
  }
}

onOrphaned = () => {
  signalCommand("SIGTERM");
  setTimeout(() => signalCommand("SIGKILL"), Number(graceMs));
};

child.once("error", (error: NodeJS.ErrnoException) => {
  void sendToParent({ kind: "failed", code: error.code ?? "", reason: error.message }).then(() =>
    process.exit(0),
  );
});
// At once: `quorate` needs the pid to kill the command should this guardian be killed.
if (child.pid !== undefined) void sendToParent({ kind: "started", pid: child.pid });
child.once("exit", (code, signal) => {
  void sendToParent({ kind: "ended", code, signal }).then(() => {
    // An orphaned command may have left processes in its group, which must not go on without the lock either.
    if (!process.connected) signalCommand("SIGKILL");
    process.exit(0);
  });
});
