import { setTimeout as sleep } from "node:timers/promises";
import type { Quorate } from "#sdk";
import { currentTls, type GlobalOptions } from "../arguments/global-options.ts";
import type { Terminal } from "../terminal.ts";
import type { ClientPool } from "./client-pool.ts";
import { warnIfNotListening } from "./connection-warning.ts";
import { explain, resolveConnection } from "./reserved.ts";

/** Milliseconds in which a request leaves the process, and a near cluster usually responds too. */
const CLOSE_SENT_MS = 10;
/** Milliseconds to send what a restore has in flight (`RESTORE_BYTES_MAX`, 3 MiB), at 1 Mbit/s. */
const UPLOAD_MS = 25_000;

/** Which kind of client a command needs. */
export interface ClientNeeds {
  /**
   * The kind of session to open.
   * - `none`: for reads and status requests. Works without a quorum.
   * - `brief`: makes one mutation exactly-once across retries and leader changes, at the cost of waiting
   *   for one more commit. The client stays connected to the first node it reaches.
   * - `lasting`: for locks and elections. The client follows the leader.
   */
  readonly session: "none" | "brief" | "lasting";
  /** TTL of the session in milliseconds; the SDK's default when absent. */
  readonly sessionTtlMs?: number;
  /** Whether the command sends large writes, whose default timeout then allows for a slow link. */
  readonly uploads?: boolean;
  /** Aborts connecting. */
  readonly signal?: AbortSignal;
}

/**
 * The inputs for opening a client: connection options, where to report errors, and the pool of open clients.
 */
export interface ClientContext {
  readonly options: GlobalOptions;
  readonly terminal?: Terminal;
  readonly clients?: ClientPool | undefined;
}

/** Runs `use` with a pooled client if possible. Otherwise opens a new client and closes it afterwards. */
export async function withClient<T>(
  context: ClientContext,
  needs: ClientNeeds,
  use: (client: Quorate) => Promise<T>,
): Promise<T> {
  const { terminal, clients } = context;
  const options = await resolveConnection(context.options);
  // A lock's session has its own TTL, and must end with the command.
  const shared = needs.session === "lasting" ? undefined : clients;
  const connectionWarning =
    terminal?.isStderrTerminal === true ? warnIfNotListening(options, terminal) : undefined;
  let client: Quorate | undefined;
  try {
    client =
      shared === undefined
        ? await open(options, needs)
        : await shared.take(
            JSON.stringify([needs.session, needs.uploads, options, currentTls(options)]),
            (signal) => open(options, { session: needs.session, uploads: needs.uploads === true, signal }),
          );
    return await use(client);
  } catch (error) {
    explain(error, options);
    throw error;
  } finally {
    connectionWarning?.abort();
    // The outcome is known by now, and a failure to close must not hide it. The session then expires by its
    // TTL.
    if (shared === undefined && client !== undefined) await close(client, needs, terminal);
  }
}

/** A brief session owns nothing, so a command waits only until the request to close it has been sent. */
async function close(
  client: Quorate,
  { session }: ClientNeeds,
  terminal: Terminal | undefined,
): Promise<void> {
  const closed = client.close().catch(() => undefined);
  if (session !== "brief" || terminal?.exitPromptly === undefined) await closed;
  else if (await Promise.race([closed, sleep(CLOSE_SENT_MS, true, { ref: false })])) terminal.exitPromptly();
}

async function open(options: GlobalOptions, needs: ClientNeeds): Promise<Quorate> {
  // Import the SDK lazily: it accounts for most of the startup time, and help and usage errors do not need
  // it.
  const { connect } = await import("#sdk");
  return connect(options.endpoints, {
    session: needs.session !== "none",
    applicationName: "quorate",
    followLeader: needs.session === "lasting",
    // Commands that hold a lock or a leadership report its loss themselves.
    onStateChange: () => undefined,
    requestTimeoutMs: options.timeoutMs + (needs.uploads && options.isTimeoutDefault ? UPLOAD_MS : 0),
    connectTimeoutMs: options.timeoutMs,
    tls: options.tls,
    token: options.token,
    ...(options.history === undefined ? {} : { history: options.history }),
    ...(needs.sessionTtlMs === undefined ? {} : { sessionTtlMs: needs.sessionTtlMs }),
    ...(needs.signal === undefined ? {} : { signal: needs.signal }),
  });
}
