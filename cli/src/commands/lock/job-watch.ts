import { CommandProcesses } from "./command-processes.ts";
import { machineTimeMs, type WatchedJob } from "./guardian-message.ts";

/**
 * On a terminal, Ctrl-Z and `kill -9 %1` also hit the command's guardian, but not a step in a process group of its
 * own. So a second guardian, outside the terminal's session, kills what is left when the lock may expire, or
 * `quorate` is gone.
 */
export class JobWatch {
  readonly #processes: CommandProcesses;
  readonly #graceMs: number;
  #deadlineMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor({ pid, marker, callerPid, graceMs, deadlineMs }: WatchedJob) {
    this.#processes = new CommandProcesses(pid, marker, callerPid);
    this.#graceMs = graceMs;
    this.setDeadline(deadlineMs);
  }

  setDeadline(atMs: number): void {
    this.#deadlineMs = atMs;
    this.#processes.remember();
    this.cancel();
    const kill = (): void => {
      if (this.#processes.isAnyRunning()) this.#processes.signal("SIGKILL");
    };
    this.#timer = setTimeout(kill, Math.max(0, atMs + this.#graceMs - machineTimeMs()));
  }

  cancel(): void {
    clearTimeout(this.#timer);
  }

  /** Begins the grace period, and resolves once the command is gone. */
  async stop(): Promise<void> {
    this.setDeadline(Math.min(this.#deadlineMs, machineTimeMs()));
    await this.#processes.untilGone();
  }
}
