import type { ErrorBoundary } from "../errors/error-boundary.ts";
import { gaveUp } from "../errors/give-up.ts";
import type { QuorateError } from "../errors/quorate-error.ts";
import { KvClient } from "../kv/kv-client.ts";
import type { ListOptions, MutationOptions, PutOptions } from "../kv/options.ts";
import type { Listing, PutOutcome, TxnOutcome } from "../kv/outcome.ts";
import type { RecipeTxn } from "../kv/txn.ts";
import type { ConnectionState } from "../options/options.ts";
import type { Departures } from "../process/departures.ts";
import type { ContenderReader, SessionClient } from "../recipes/ownership/recipe-client.ts";
import type { RunningWork } from "../recipes/ownership/running-work.ts";
import type { Session } from "../session/session.ts";
import type { RecipeWatchOptions, Watch } from "../watch/watch-event.ts";
import type { ClientWatches } from "./client-watches.ts";

/** The parts of a client that are not tied to a session. */
interface SharedParts
  extends Pick<SessionClient, "requestTimeoutMs" | "departures" | "reader" | "boundary" | "work"> {
  readonly watches: ClientWatches;
}

/** A view of a client that is bound to one session, and never switches to a later session. */
export class BoundClient implements SessionClient {
  readonly session: Session;
  readonly kv: KvClient;
  readonly requestTimeoutMs: number;
  readonly departures: Departures;
  readonly work: RunningWork;
  readonly reader: ContenderReader;
  readonly boundary: ErrorBoundary;
  readonly #watches: ClientWatches;

  constructor(session: Session, shared: SharedParts) {
    this.session = session;
    this.kv = new KvClient(session);
    this.requestTimeoutMs = shared.requestTimeoutMs;
    this.departures = shared.departures;
    this.work = shared.work;
    this.reader = shared.reader;
    this.boundary = shared.boundary;
    this.#watches = shared.watches;
  }

  list(path: string, options: ListOptions = {}): Promise<Listing> {
    return this.kv.list(path, options);
  }

  put(path: string, value: string | Uint8Array, options: PutOptions = {}): Promise<PutOutcome> {
    return this.kv.put(path, value, options);
  }

  txn(spec: RecipeTxn, options: MutationOptions = {}): Promise<TxnOutcome> {
    return this.kv.txn(spec, options);
  }

  watch(path: string, options: RecipeWatchOptions = {}): Watch {
    return this.#watches.watch(path, options);
  }

  standBy(): () => void {
    return this.session.standBy();
  }

  get sessionId(): number {
    return this.session.sessionId;
  }

  get state(): ConnectionState {
    return this.session.isRetired ? "closed" : this.session.state;
  }

  get lapsed(): boolean {
    return this.session.lapsed;
  }

  onLapse(listener: (reason: QuorateError) => void): () => void {
    return this.session.onLapse(listener);
  }

  lastError(action: string): QuorateError | undefined {
    const reason = this.session.lastError;
    return reason === undefined ? undefined : gaveUp(action, reason);
  }
}
