import type { WatchSpec } from "../../node/watches/watch.ts";
import { type Scope, scopeOf, subtreeEnd, subtreeStart } from "../../state-machine/index.ts";
import type { Caller } from "../auth/callers.ts";
import type { Guard } from "../auth/guard.ts";
import { isRootHidden } from "../auth/hidden-roots.ts";
import type { Call } from "../calls.ts";
import type { Problem } from "../errors.ts";
import type { Limiter } from "../limits/limiters.ts";
import { LoadSource } from "../load-source.ts";
import { directoryPathOf } from "../path.ts";
import type { StateReader } from "../state-reader.ts";

/** The caller and method of a watch stream. */
export interface WatchingClient {
  readonly call: Pick<Call, "method">;
  readonly caller: Caller;
  /** host:port of the client. */
  readonly address: string;
}

/** The caller of a watch stream, and what it may watch. Permissions can change while the stream is open. */
export class WatchAccess {
  readonly source: LoadSource;
  readonly #state: Pick<StateReader, "auth">;
  readonly #guard: Guard;
  readonly #client: WatchingClient;
  readonly #limiter: Limiter;
  /** The permissions that the stream's watches were last checked against. */
  #seenStamp: symbol | undefined;

  constructor(state: Pick<StateReader, "auth">, guard: Guard, client: WatchingClient) {
    this.#state = state;
    this.#guard = guard;
    this.#client = client;
    this.source = new LoadSource(client.caller.user, client.address, client.caller.application);
    this.#limiter = guard.callers.limiters.of(client.caller.user, client.address);
  }

  get unsentBytes(): Limiter["unsentBytes"] {
    return this.#limiter.unsentBytes;
  }

  /**
   * Calls `recheck` when permissions or the caller's credentials may have changed, until the returned
   * function is called.
   */
  whileOpen(recheck: () => void): () => void {
    return this.#guard.callers.whileOpen(recheck);
  }

  /** Whether permissions may have changed since `renew` was called. */
  get isOutdated(): boolean {
    return this.#seenStamp !== this.#state.auth.stamp;
  }

  /**
   * Must be called before rechecking all watches against the current permissions. Returns an error if the
   * caller itself would now be rejected.
   */
  renew(): Problem | undefined {
    this.#seenStamp = this.#state.auth.stamp;
    return this.#guard.callers.problemOf(this.#client.caller);
  }

  /** Excludes the subtree's root key from a watch if the caller may watch everything except that key. */
  narrowed(spec: WatchSpec): WatchSpec {
    if (spec.kind !== "path" || !spec.recursive) return spec;
    if (!isRootHidden(this.#state.auth, this.#client.caller.user, "watch", spec.key)) return spec;
    return { ...spec, kind: "range", key: subtreeStart(spec.key), end: subtreeEnd(spec.key) };
  }

  /** Returns an error if the caller lacks permission for the watch. */
  check(spec: WatchSpec): Problem | undefined {
    return this.#state.auth.checkScope(this.#client.caller.user, "watch", scopeOfWatch(spec));
  }

  /**
   * Charges a watch with initial entries as a read. Resumed watches are not charged, because all watches
   * resume after a lost connection.
   */
  admitRead(): Problem | undefined {
    const rejection = this.#limiter.begin();
    if (rejection === undefined) this.#limiter.end();
    return rejection;
  }

  /** Records that a watch was rejected or ended, if that was for lack of permission. */
  auditDenial(spec: WatchSpec, problem: Problem): void {
    const { call, caller, address } = this.#client;
    this.#guard.audit?.denied(`/${call.method}`, caller.user, address, problem, [directoryPathOf(spec.key)]);
  }
}

function scopeOfWatch(spec: WatchSpec): Scope {
  return spec.kind === "path" ? spec : scopeOf({ key: spec.key, end: spec.end ?? "" }, false);
}
