import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { terminalSignals } from "../../signals/signals.ts";

/** How often a kill searches for processes that were forked meanwhile. */
const KILL_PASSES_MAX = 10;

/** The first and the longest pause between two searches for the remaining processes, in milliseconds. */
const POLL_MS = 20;
const POLL_MAX_MS = 250;

interface ProcessRow {
  readonly pid: number;
  readonly parent: number;
  /** The PID and start time, which a later process with the same PID does not share. */
  readonly identity: string;
  /** Undefined where there is no /proc. */
  readonly session: string | undefined;
  readonly group: number;
  /** In clock ticks since the machine started; NaN where there is no /proc. */
  readonly startTicks: number;
  /** Whether it has exited, and only waits for its parent to notice. */
  readonly isZombie: boolean;
}

/**
 * The processes of a held command: its descendants, and those of its session whose parent has exited. Without
 * a terminal, the command leads that session. On a terminal the session is shared with the caller, so an
 * inherited variable tells them apart. Where there is no /proc, a process group stands in for the session.
 */
export class CommandProcesses {
  readonly #pid: number | undefined;
  readonly #marker: string | undefined;
  /** The argument of kill(2) for the command: its process group, if it has its own. */
  readonly #target: number | undefined;
  /** The identities found so far. A child stays known after its parent has exited. */
  readonly #known = new Set<string>();
  /** The identities of those that were reported because they cannot be signalled. */
  readonly #reported = new Set<string>();

  /** A process in the session and the group in which the command started. */
  readonly #callerPid: number;
  #caller: ProcessRow | undefined;

  /** `marker` is the name of that variable, or undefined if the command leads a session. */
  constructor(pid: number | undefined, marker: string | undefined, callerPid = process.pid) {
    this.#callerPid = callerPid;
    this.#pid = pid;
    this.#marker = marker;
    this.#target = marker === undefined && pid !== undefined ? -pid : pid;
  }

  /** Signals the command. SIGTERM and SIGKILL reach its descendants too, as do a terminal's own signals there. */
  signal(signal: NodeJS.Signals): void {
    const isTerminalSignal = this.#marker !== undefined && terminalSignals.has(signal);
    if (signal === "SIGTERM" || isTerminalSignal) this.#signalAll(signal);
    else if (signal === "SIGKILL") this.#kill();
    else send(this.#target, signal);
  }

  /** Signals the processes that have left the terminal's group, as `timeout` does. */
  signalOtherGroups(signal: NodeJS.Signals): void {
    for (const { pid, group } of this.#find()) if (group !== this.#caller?.group) send(pid, signal);
  }

  /** Remembers the command's current processes, which may lose their parent and the variable, but not its daemons. */
  remember(): void {
    for (const { identity, session } of this.#find())
      if (session !== this.#caller?.session) this.#known.delete(identity);
  }

  /** Whether the command or one of its descendants still runs, even one that /proc hides. */
  isAnyRunning(): boolean {
    return this.#find().some(({ isZombie }) => !isZombie) || this.#isGroupHidden();
  }

  /** Resolves once the command and its descendants have ended, including those that cannot be signalled. */
  async untilGone(): Promise<void> {
    for (let ms = POLL_MS; this.isAnyRunning(); ms += POLL_MS) await sleep(Math.min(ms, POLL_MAX_MS));
  }

  /** Whether the command's own group has only members that this process can neither see nor signal. */
  #isGroupHidden(): boolean {
    if (this.#marker !== undefined || this.#target === undefined) return false;
    return isForbidden(this.#target) && !processTable().some(({ group }) => group === this.#pid);
  }

  #kill(): void {
    for (let pass = 0; pass < KILL_PASSES_MAX; pass += 1) {
      const before = this.#known.size;
      this.#signalAll("SIGKILL");
      if (pass > 0 && this.#known.size === before) return;
    }
  }

  /** Signals the command first, so that a script does not go on to its next line when a child dies. */
  #signalAll(signal: NodeJS.Signals): void {
    const rows = this.#find();
    // A signal to a group also reaches a process that was forked after the search.
    send(this.#target, signal);
    for (const { pid, group } of rows) if (pid !== this.#pid && -group !== this.#target) send(pid, signal);
    for (const row of rows) if (!row.isZombie && isForbidden(row.pid)) this.#report(row);
  }

  #report({ pid, identity }: ProcessRow): void {
    if (this.#reported.has(identity)) return;
    this.#reported.add(identity);
    console.error(
      `quorate: not permitted to signal process ${pid} of the command: waiting until it ends, or its user stops it`,
    );
  }

  #find(): ProcessRow[] {
    const rows = processTable();
    this.#caller ??= rows.find(({ pid }) => pid === this.#callerPid);
    const own = this.#caller;
    const isMember = (row: ProcessRow): boolean => {
      if (this.#marker === undefined) return Number(row.session ?? row.group) === this.#pid;
      if (own?.session === undefined || row.session !== own.session) return false;
      return procFile(row.pid, "environ").includes(`${this.#marker}=`) || isForeignOrphan(row, own, rows);
    };
    const others = rows.filter((row) => this.#known.has(row.identity) || isMember(row));
    const found = new Set(others.map(({ pid }) => pid));
    // During a long wait, an unrelated process may get the command's PID.
    if (this.#known.size === 0 && this.#pid !== undefined) found.add(this.#pid);
    for (const each of found) for (const { pid, parent } of rows) if (parent === each) found.add(pid);
    for (const { pid, identity } of rows) if (found.has(pid)) this.#known.add(identity);
    return rows.filter(({ pid }) => found.has(pid));
  }
}

/**
 * Whether another user's process, whose variables cannot be read, appears to be left over from the command: it
 * is in this process's group, is younger, and has no parent in the session.
 */
function isForeignOrphan(row: ProcessRow, own: ProcessRow, rows: readonly ProcessRow[]): boolean {
  if (row.group !== own.group || row.startTicks <= own.startTicks || !isForbidden(row.pid)) return false;
  return row.parent === 1 || !rows.some(({ pid, session }) => pid === row.parent && session === own.session);
}

function isForbidden(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

function send(pid: number | undefined, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(pid, signal);
  } catch {
    // The process has already exited, or belongs to another user.
  }
}

function processTable(): ProcessRow[] {
  if (procFile(process.pid, "stat") === "") {
    const columns = ["pid", "ppid", "pgid", "stat", "lstart"].flatMap((name) => ["-o", `${name}=`]);
    const { stdout } = spawnSync("ps", ["-A", ...columns], { encoding: "utf8" });
    return [...(stdout ?? "").matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S)\S* +(.*)$/gm)].map(
      ([, pid, parent, group, state, start]) => ({
        pid: Number(pid),
        parent: Number(parent),
        identity: `${pid} ${start}`,
        session: undefined,
        group: Number(group),
        startTicks: Number.NaN,
        isZombie: state === "Z",
      }),
    );
  }
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return pids.map((pid) => {
    // The fields after the program's name; see proc_pid_stat(5).
    const fields = procFile(pid, "stat")
      .replace(/^.*\) /s, "")
      .split(" ");
    const [state, parent, group, session] = fields;
    return {
      pid,
      parent: Number(parent),
      identity: `${pid} ${fields[19]}`,
      session,
      group: Number(group),
      startTicks: Number(fields[19]),
      isZombie: state === "Z",
    };
  });
}

/** Returns "" if the process has exited or may not be inspected. */
function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "latin1");
  } catch {
    return "";
  }
}
