import { connect, type Quorate, QuorateError } from "#sdk";
import type { ClientEvent } from "../observation.ts";
import { currentWorld } from "../world/world.ts";
import { onAbort } from "./abort-signal.ts";
import { Recorder, type RunIds } from "./recorder.ts";

/**
 * Milliseconds within which a settled cluster serves a new client: longer than an election and its retries.
 */
export const CLOSING_CALLS_MAX_MS = 10_000;

/** One key in each watched subtree, so that every open watch must deliver an event. */
const paths = ["/r/a", "/s/closing", "/l/closing/closing"] as const;
/** The writes of one client: its session, the puts, a grant and a revoke. */
export const CLOSING_WRITES = paths.length + 3;

/** The client methods used by the end-of-run requests. */
export interface ClosingClient
  extends Pick<Quorate, "sessionId" | "sessionSignal" | "put" | "get" | "close"> {
  lease(ttlMs: number): Promise<ClosingLease>;
}

type ClosingLease = Pick<Awaited<ReturnType<Quorate["lease"]>>, "id" | "ttlMs" | "revoke">;

/**
 * Checks liveness (LIVE) at the end of a run. Through each member alone, a client must be able to open a
 * session, write, read linearizably and grant a lease. Completion of the workloads' operations does not prove
 * this, since they may have timed out.
 */
export class ClosingCalls {
  // The current step and last error of each member's client.
  readonly #waiting = new Map<string, string>();
  readonly #ids: RunIds;
  readonly #tell: (event: ClientEvent) => void;
  readonly #connect: (endpoint: string) => Promise<ClosingClient>;
  readonly #isBounded: boolean;

  /** Set `isBounded` if clients may have exhausted the store's space quota. */
  constructor(ids: RunIds, tell: (event: ClientEvent) => void, isBounded: boolean, connectTo = connectOnly) {
    this.#ids = ids;
    this.#tell = tell;
    this.#isBounded = isBounded;
    this.#connect = connectTo;
  }

  /** Describes the calls that are still pending or were rejected. */
  get missing(): string[] {
    return [...this.#waiting].map(([member, step]) => `${member} does not serve a fresh client: ${step}`);
  }

  /** Sends the end-of-run requests to one member. Failures are reported through `missing`. */
  async make(member: string, endpoint: string): Promise<void> {
    this.#waiting.set(member, "session");
    const recorder = new Recorder(`closing-${member}`, this.#ids, (event) => {
      if (event.kind === "failed" || event.kind === "unknown") this.#refused(member, event.code);
      this.#tell(event);
    });
    try {
      const sentMs = currentWorld().nowMs;
      const quorate = await this.#connect(endpoint);
      const { sessionId: lease } = quorate;
      recorder.tell({ kind: "leaseGranted", lease, ttlMs: SESSION_TTL_MS, sentMs });
      onAbort(quorate.sessionSignal, () => recorder.tell({ kind: "leaseLost", lease }));
      if (await this.#call(quorate, recorder, member)) this.#waiting.delete(member);
      await quorate.close();
      recorder.tell({ kind: "leaseLetGo", lease });
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      this.#refused(member, error.code);
      recorder.failed("closing calls", error);
    }
  }

  async #call(quorate: ClosingClient, recorder: Recorder, member: string): Promise<boolean> {
    for (const path of paths) {
      this.#waiting.set(member, `put ${path}`);
      if (!(await this.#put(quorate, recorder, member, path))) return false;
    }
    this.#waiting.set(member, "get");
    const [path] = paths;
    const read = await recorder.call({ f: "get", path, serializable: undefined, revision: 0 }, async () => {
      return { f: "get", entry: await quorate.get(path), revision: undefined };
    });
    if (read === undefined) return false;
    this.#waiting.set(member, "lease");
    const sentMs = currentWorld().nowMs;
    const lease = await quorate.lease(LEASE_TTL_MS);
    recorder.tell({ kind: "leaseGranted", lease: lease.id, ttlMs: lease.ttlMs, sentMs });
    await lease.revoke();
    recorder.tell({ kind: "leaseRevoked", lease: lease.id });
    return true;
  }

  /** If the space quota is exhausted, an out-of-space rejection also counts as a served request. */
  async #put(quorate: ClosingClient, recorder: Recorder, member: string, path: string): Promise<boolean> {
    const value = recorder.freshValue();
    const written = await recorder.call({ f: "put", path, value, fence: undefined }, async () => {
      const { revision } = await quorate.put(path, value);
      return { f: "put", revision, previous: undefined };
    });
    if (written !== undefined) return true;
    return this.#isBounded && this.#waiting.get(member)?.endsWith(" SPACE_EXCEEDED") === true;
  }

  #refused(member: string, code: string): void {
    this.#waiting.set(member, `${this.#waiting.get(member)} ${code}`);
  }
}

const SESSION_TTL_MS = 10_000;
const LEASE_TTL_MS = 5_000;

/** Creates a client that connects only to this endpoint. */
function connectOnly(endpoint: string): Promise<ClosingClient> {
  return connect([endpoint], {
    // Set explicitly for determinism: the default depends on how the simulator was started.
    applicationName: "workload",
    followLeader: false,
    sessionTtlMs: SESSION_TTL_MS,
    connectTimeoutMs: CLOSING_CALLS_MAX_MS,
    requestTimeoutMs: CLOSING_CALLS_MAX_MS,
  });
}
