import type { SessionWelcome } from "@quorate/proto";
import { bounds } from "../bounds.js";
import { DialRace } from "../endpoints/dial-race.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { NodeSearch } from "../endpoints/node-search.js";
import { lacksRight } from "../errors/classification.js";
import { QuorateError, Unavailable } from "../errors/quorate-error.js";
import type { ClientOptions } from "../options/options.js";
import { type Hello, SessionStream, type StreamHandlers } from "./session-stream.js";

/** A stream with its welcome. */
export interface Dialled {
  readonly stream: SessionStream;
  readonly welcome: SessionWelcome;
  /** When the hello was about to be sent: a new session's time runs from no earlier than this. */
  readonly askedAtMs: number;
}

/** The outcome of {@link dial}. */
export type DialOutcome =
  | { readonly kind: "dialled"; readonly dialled: Dialled }
  | { readonly kind: "refused"; readonly error: QuorateError }
  | { readonly kind: "stopped" };

/** What {@link dial} needs to know. */
export interface DialRequest {
  readonly hello: Hello;
  readonly handlers: StreamHandlers;
  /** Endpoint to try first in the first round. */
  readonly preferred: string | undefined;
  /** Endpoint to try last in the first round. */
  readonly avoided: string | undefined;
  /** Milliseconds for which the session is still valid; absent for a new one. */
  readonly validMs?: () => number;
  /** Asked before every attempt and after every pause: true ends the dialling. */
  readonly stopped: () => boolean;
  /** Called with the error and endpoint of each failed attempt. */
  readonly onTrouble: (error: QuorateError, endpoint: string) => void;
  /** Pauses; resolves early when the dialling is to stop. */
  readonly pause: (ms: number) => Promise<void>;
}

/** Whether another endpoint would refuse for the same reason. */
function isFinal(error: QuorateError, { sessionId }: Hello): boolean {
  // A client that has a session and is refused may only be waiting for its next token; the session lives on
  // meanwhile.
  return final.has(error.code) || (sessionId === 0 && lacksRight(error));
}

const final: ReadonlySet<string> = new Set(["SESSION_EXPIRED", "INVALID_ARGUMENT"]);

/** Tries one endpoint once, `patience` times as long as usual, and tells the pool how it went. */
export async function dialOne(
  endpoint: string,
  hello: Hello,
  handlers: StreamHandlers,
  pool: EndpointPool,
  patience = 1,
): Promise<Dialled | QuorateError> {
  const askedAtMs = performance.now();
  try {
    const opened = await SessionStream.open(endpoint, hello, handlers, pool, patience);
    pool.succeeded(endpoint);
    return { ...opened, askedAtMs };
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    // A node that answers "no quorum" is alive; only one that cannot be talked to is left alone for a while.
    if (error.code === "UNAVAILABLE" || error.code === "DEADLINE_EXCEEDED") {
      pool.failed(endpoint, performance.now());
    }
    return error;
  }
}

/** Asks the endpoints for a stream until one welcomes the session. */
export function dial(pool: EndpointPool, options: ClientOptions, request: DialRequest): Promise<DialOutcome> {
  const { hello, handlers, stopped, pause } = request;
  const search = new NodeSearch(pool, options.backoff);
  const race = new DialRace<DialOutcome>();
  const attempt = async (endpoint: string, patience: number): Promise<void> => {
    const dialled = await dialOne(endpoint, hello, handlers, pool, patience);
    if (dialled instanceof Error) {
      if (race.outcome !== undefined) return;
      const isGone = dialled.code === "HISTORY_CHANGED" && search.isRefusedEverywhere(endpoint, dialled);
      if (isGone || isFinal(dialled, hello)) race.win({ kind: "refused", error: dialled });
      else request.onTrouble(troubleOf(dialled), endpoint);
    } else if (race.outcome === undefined && !stopped()) race.win({ kind: "dialled", dialled });
    else {
      // A new session that nobody uses would stay until its TTL is over.
      if (hello.sessionId === 0) dialled.stream.abandon();
      else dialled.stream.destroy(new Unavailable("no longer needed"));
      race.win({ kind: "stopped" });
    }
  };
  return search.find<DialOutcome>({
    ended: () => {
      if (stopped()) race.win({ kind: "stopped" });
      return race.outcome;
    },
    order: (round) =>
      round === 0
        ? { preferred: request.preferred, isAvoided: (endpoint) => endpoint === request.avoided }
        : {},
    pause: (ms) => race.during(pause(ms)),
    ask: async (endpoint, { round }) => {
      const patience = Math.min(2 ** round, bounds.dialPatienceMax);
      const headStartMs = pool.stagger.headStartMs(request.validMs?.() ?? 0);
      await race.run(endpoint, headStartMs, () => attempt(endpoint, patience));
      return race.outcome;
    },
  });
}

function troubleOf(error: QuorateError): QuorateError {
  return error.code === "DEADLINE_EXCEEDED" ? new Unavailable(error.message, { cause: error }) : error;
}
