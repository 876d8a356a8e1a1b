import { gaveUp } from "../errors/give-up.js";
import type { QuorateError } from "../errors/quorate-error.js";
import { KvClient } from "../kv/kv-client.js";
import type { ListOptions, MutationOptions, PutOptions } from "../kv/options.js";
import type { Listing, PutOutcome, TxnOutcome } from "../kv/outcome.js";
import type { RecipeTxn } from "../kv/txn.js";
import type { ConnectionState } from "../options/options.js";
import type { Departures } from "../process/departures.js";
import type { ContenderReader, SessionClient, SessionSource } from "../recipes/ownership/queue-client.js";
import type { Session } from "../session/session.js";
import type { RecipeWatchOptions, Watch } from "../watch/watch-event.js";

/** A view of a client that is bound to one session, and never switches to a later session. */
export class BoundClient implements SessionClient {
  readonly session: Session;
  readonly kv: KvClient;
  readonly requestTimeoutMs: number;
  readonly departures: Departures;
  readonly reader: ContenderReader;
  readonly fail: SessionClient["fail"];
  readonly #watch: SessionClient["watch"];

  /** The last argument has the parts that are not tied to a session. */
  constructor(
    session: Session,
    { requestTimeoutMs, departures }: Pick<SessionSource, "requestTimeoutMs" | "departures">,
    { watch, reader, fail }: Pick<SessionClient, "watch" | "reader" | "fail">,
  ) {
    this.session = session;
    this.kv = new KvClient(session);
    this.requestTimeoutMs = requestTimeoutMs;
    this.departures = departures;
    this.reader = reader;
    this.fail = fail;
    this.#watch = watch;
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

  watch(path: string, options?: RecipeWatchOptions): Watch {
    return this.#watch(path, options);
  }

  standBy(): () => void {
    return this.session.standBy();
  }

  get sessionId(): number {
    return this.session.sessionId;
  }

  get state(): ConnectionState {
    return this.session.state;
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
