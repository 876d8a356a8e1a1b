import { readFileSync } from "node:fs";
import { LaunchedProcess } from "#common/launcher/launched-process";
import { serverCommand } from "#common/launcher/server-command";
import type { NodePlan } from "./node-plan.ts";

/** The exit status of a node process. */
export interface NodeExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The node's last log message, for display. */
  readonly lastLogMessage: string;
}

/** How long a node may take to stop after SIGTERM before SIGKILL, in milliseconds. */
export const STOP_GRACE_MS = 5_000;
/** How much of the end of a log to search for the last message, in characters. */
const LOG_TAIL_CHARACTERS = 4_096;

/** One node of a local cluster: a server process whose output goes to its log. */
export class NodeProcess {
  readonly plan: NodePlan;
  /** Resolves when the process has exited. */
  readonly ended: Promise<NodeExit>;
  readonly #process: LaunchedProcess;
  #exit: NodeExit | undefined;

  /** `server` is the path of the server program. */
  constructor(plan: NodePlan, server: string) {
    this.plan = plan;
    const env = nodeEnvironment(process.env);
    this.#process = new LaunchedProcess(serverCommand(server, plan.flags, env), {
      env,
      output: { kind: "file", path: plan.logPath },
      // Ctrl-C in the terminal then reaches only the parent, which stops the nodes gracefully.
      detached: true,
      stopsGracefully: true,
    });
    this.ended = this.#process.ended.then(({ code, signal, error }) => {
      this.#exit = { code, signal, lastLogMessage: error?.message ?? lastLogMessage(plan.logPath) };
      return this.#exit;
    });
  }

  /** The exit status; undefined while the process runs. */
  get exit(): NodeExit | undefined {
    return this.#exit;
  }

  /** Sends SIGTERM, then SIGKILL after {@link STOP_GRACE_MS}. Resolves when the process has exited. */
  async stop(): Promise<void> {
    if (this.#exit !== undefined) return;
    this.#process.signal("SIGTERM");
    const timer = setTimeout(() => this.kill(), STOP_GRACE_MS);
    await this.ended;
    clearTimeout(timer);
  }

  /** Kills the process immediately. */
  kill(): void {
    this.#process.signal("SIGKILL");
  }
}

/**
 * Returns the environment for node processes, without node-specific and CLI settings, which the nodes must
 * not inherit. Unless the environment asks for them, the nodes keep no backups and no audit log.
 */
export function nodeEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const excluded = new Set(
    ["NAME", "DATA_DIR", "INITIAL_CLUSTER", "CLIENT_LISTEN", "PEER_LISTEN", "HTTP_LISTEN", "CLIENT_ADVERTISE"]
      .concat("ENDPOINTS", "DEBUG")
      .map((name) => `QUORATE_${name}`),
  );
  const inherited = Object.fromEntries(Object.entries(env).filter(([name]) => !excluded.has(name)));
  return { QUORATE_BACKUP_DIR: "null", QUORATE_AUDIT_LOG: "null", ...inherited };
}

/** Extracts the message from the last line of a JSON or plain-text log. */
export function lastLogMessage(logPath: string): string {
  let end: string;
  try {
    end = readFileSync(logPath, "utf8").slice(-LOG_TAIL_CHARACTERS);
  } catch {
    return "";
  }
  const line = end.trimEnd().split("\n").at(-1) ?? "";
  try {
    const record: unknown = JSON.parse(line);
    if (typeof record === "object" && record !== null && "msg" in record) return String(record.msg);
  } catch {
    // Not JSON, so it is the message itself.
  }
  return line;
}
