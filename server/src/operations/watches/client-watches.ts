import { bounds } from "../../bounds.ts";
import { stopping } from "../../node/failure.ts";
import type { Node } from "../../node/node.ts";
import type { Watch, WatchEndCode, WatchSink, WatchSpec } from "../../node/watches/watch.ts";
import type { Change, Entry, Key, LockMode } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { type Problem, RequestError } from "../errors.ts";
import { eventBytes, SMALL_MESSAGE_BYTES } from "../observers/load-bytes.ts";
import type { LoadMeter } from "../observers/load-meter.ts";
import type { ReadPace } from "../reads/read-pace.ts";
import { initialPage } from "./initial-page.ts";
import type { LockWaiters } from "./lock-waiters.ts";
import type { WatchAccess } from "./watch-access.ts";
import { problemOfStart } from "./watch-start.ts";

/** The parts of a node that watches need. */
export type WatchNode = Pick<Node, "machine" | "hasLeaderContact" | "read" | "watches" | "onStop">;

/** What a client wants to watch. */
export interface WatchRequest {
  readonly spec: WatchSpec;
  /** The revision of the first changes to deliver; 0 for the next one. */
  readonly startRevision: number;
  /** Whether to send the existing entries first. Only for a path watch without a start revision. */
  readonly initial: boolean;
  /** Whether a future start revision is accepted and waited for, instead of being rejected. */
  readonly acceptsFutureRevision?: true;
  /** If the watched key is a contender's entry: how it contends, and whom to tell when it holds the lock. */
  readonly lock?: { readonly mode: LockMode; readonly onAcquired: (revision: number) => void } | undefined;
  /**
   * Called once this node's state is confirmed to be current. Returns an error if the node cannot serve the
   * watch.
   */
  readonly problem?: () => Problem | undefined;
}

/** The receiver of one watch's events. */
export interface ClientWatchSink {
  /** Whether this watch is paused even though its stream is not blocked. Call `drained` to resume it. */
  readonly blocked?: boolean;
  /** Called when the watch starts, with the store's current revision. */
  created(revision: number): void;
  /** Delivers a page of the initial entries, read at `revision`. */
  initial(entries: readonly Entry[], revision: number, more: boolean): void;
  /** See `WatchSink.events`. */
  events(changes: readonly Change[], revision: number, more: boolean, remaining: number): void;
  progress(revision: number): void;
  /** The watch has ended, and delivers nothing more. */
  ended(problem: Problem): void;
}

/** A stream that carries a group of watches. */
export interface WatchStream {
  /**
   * Whether the client's unread backlog is too large to send more. The stream must call `drained` when this
   * becomes false.
   */
  readonly blocked: boolean;
  /** Whether its watches wait for a leader, instead of ending, while the node has none. */
  readonly outlivesLeader?: boolean;
  /** Maximum number of watches on the stream. Defaults to `bounds.watchesPerStreamMax`. */
  readonly watchesMax?: number;
  /** Fails the whole stream. The implementation must end it and call `close`. */
  fail(problem: Problem): void;
}

/** The dependencies of `ClientWatches`. */
export interface ClientWatchesParts {
  readonly node: WatchNode;
  readonly access: WatchAccess;
  readonly pace: ReadPace;
  readonly load: LoadMeter;
  readonly lockWaiters: LockWaiters;
  readonly stream: WatchStream;
}

/**
 * The watches of one stream.
 *
 * Invariant: nobody receives changes that were made after their permission to see them was revoked.
 */
export class ClientWatches {
  readonly #parts: ClientWatchesParts;
  #watches = new Set<ClientWatch>();
  readonly #unsubscribe: () => void;
  /** Incremented whenever permissions may have changed. */
  #accessVersion = 0;
  /** The version that all watches were checked against, or are being checked against. */
  #sweptVersion = 0;
  #isSweeping = false;
  /** Whether some watch may still be waiting for its read index, with its permissions not yet checked. */
  #hasUnchecked = false;
  /** Pending pages of initial entries. They are sent one at a time, as the client reads them. */
  #pages: (() => void)[] = [];
  #isPageScheduled = false;

  constructor(parts: ClientWatchesParts) {
    this.#parts = parts;
    const { node, access, stream } = parts;
    const forgetStop = node.onStop(() => stream.fail(stopping));
    const forgetRights = access.whileOpen(() => this.#endUnallowed());
    this.#unsubscribe = () => {
      forgetStop();
      forgetRights();
    };
  }

  /** How many watches the stream has. */
  get count(): number {
    return this.#watches.size;
  }

  /**
   * The revision up to which all watches have received their events; undefined while one lags or starts
   * later. Do not read it while an entry is partly applied.
   */
  get syncedRevision(): number | undefined {
    const attached: Watch[] = [];
    for (const watch of this.#watches) {
      if (watch.attached === undefined) return undefined;
      attached.push(watch.attached);
    }
    return this.#parts.node.watches.syncedRevision(attached);
  }

  /** Begins a watch. It may end before this returns. */
  add(request: WatchRequest, sink: ClientWatchSink): ClientWatch {
    const { access, load } = this.#parts;
    load.called(access.source, false, SMALL_MESSAGE_BYTES);
    const watch = new ClientWatch(this, request.spec, sink);
    const problem = this.#checkLimits(request);
    if (problem !== undefined) {
      sink.ended(problem);
      return watch;
    }
    this.#watches.add(watch);
    // If permission is denied locally, catch up with the leader first: the permission may have just been
    // granted.
    const isLocal =
      this.#isServedFrom(request.startRevision) && access.check(access.narrowed(request.spec)) === undefined;
    if (isLocal) this.#begin(watch, request);
    else this.#beginAfterRead(watch, request);
    return watch;
  }

  /**
   * Starts a watch after a linearizable read, which gives the current revision and makes a partitioned node
   * return an error rather than stay silent.
   *
   * Invariant: a watch without a start revision delivers no change that was acknowledged before its request.
   * With `outlivesLeader`, such a watch therefore waits until there is a leader.
   */
  #beginAfterRead(watch: ClientWatch, request: WatchRequest): void {
    if (!this.#watches.has(watch)) return;
    this.#hasUnchecked = true;
    this.#parts.node.read((failure) => {
      if (!this.#watches.has(watch)) return;
      if (failure !== undefined && failure.code !== "UNAVAILABLE" && this.outlivesLeader) {
        if (request.startRevision !== 0) this.#beginLocally(watch, request);
        else
          setTimeout(() => this.#beginAfterRead(watch, request), operationBounds.watchStartRetryMs).unref();
        return;
      }
      const problem = failure ?? request.problem?.();
      if (problem === undefined) this.#begin(watch, request);
      else this.end(watch, problem);
    });
  }

  /** Begins a watch that has a start revision on this node's state, which may be stale. */
  #beginLocally(watch: ClientWatch, request: WatchRequest): void {
    const begin = (): void => {
      if (this.#watches.has(watch)) this.#begin(watch, request);
    };
    this.#parts.pace.run(begin, (failure) => this.end(watch, failure));
  }

  get outlivesLeader(): boolean {
    return this.#parts.stream.outlivesLeader === true;
  }

  #checkLimits({ initial }: WatchRequest): Problem | undefined {
    const { watchesMax = bounds.watchesPerStreamMax } = this.#parts.stream;
    if (this.#watches.size >= watchesMax) {
      return new RequestError("OVERLOADED", `a stream is limited to ${watchesMax} watches`);
    }
    return initial ? this.#parts.access.admitRead() : undefined;
  }

  /**
   * Whether a resumed watch can start without contacting the leader. This node must have reached the start
   * revision, know its history ID, and not be aware of a partition. If it later detects one, it ends its
   * watches.
   */
  #isServedFrom(startRevision: number): boolean {
    const { machine, hasLeaderContact } = this.#parts.node;
    return (
      machine.isApplied &&
      hasLeaderContact &&
      startRevision !== 0 &&
      startRevision <= machine.revision + 1 &&
      machine.historyId !== ""
    );
  }

  #begin(watch: ClientWatch, { startRevision, initial, acceptsFutureRevision, lock }: WatchRequest): void {
    const { node, access } = this.#parts;
    const spec = access.narrowed(watch.spec);
    watch.spec = spec;
    watch.accessVersion = this.#accessVersion;
    const { revision, compactedRevision } = node.machine;
    const problem =
      access.check(spec) ??
      problemOfStart(startRevision, acceptsFutureRevision ? startRevision : revision, compactedRevision);
    if (problem !== undefined) {
      this.end(watch, problem);
      return;
    }
    watch.sink.created(revision);
    if (initial) this.#pageDue(() => this.#sendInitial(watch, revision, spec.key));
    else this.#attach(watch, startRevision === 0 ? revision + 1 : startRevision);
    if (lock === undefined) return;
    watch.stopWaiting = this.#parts.lockWaiters.add(spec.key, lock.mode, {
      acquired: (at) => {
        if (this.isAllowed(watch)) lock.onAcquired(at);
      },
      failed: (failure) => this.end(watch, failure),
    });
  }

  #attach(watch: ClientWatch, nextRevision: number): void {
    watch.attached = this.#parts.node.watches.add(watch.spec, nextRevision, watch);
  }

  /** Whether the client reads too slowly to be sent more. */
  get blocked(): boolean {
    return this.#parts.stream.blocked;
  }

  /** To be called when the stream is not blocked any more. */
  drained(): void {
    this.#parts.node.watches.drained();
    this.#schedulePage();
  }

  #pageDue(page: () => void): void {
    this.#pages.push(page);
    this.#schedulePage();
  }

  #schedulePage(): void {
    const { pace, stream } = this.#parts;
    if (this.#isPageScheduled || this.#pages.length === 0 || stream.blocked) return;
    this.#isPageScheduled = true;
    const sendPage = (): void => {
      this.#isPageScheduled = false;
      if (!stream.blocked) this.#pages.shift()?.();
      this.#schedulePage();
    };
    pace.runLater(sendPage, (failure) => stream.fail(failure));
  }

  /** Sends one page of the entries as of `at`; the next one follows when the client has read enough. */
  #sendInitial(watch: ClientWatch, at: number, from: Key): void {
    if (!this.isAllowed(watch)) return;
    const page = initialPage(this.#parts.node.machine, watch.spec, at, from);
    if ("kind" in page) {
      this.end(watch, page);
      return;
    }
    const { entries, next } = page;
    this.countSent(entries.reduce((sum, entry) => sum + eventBytes(entry.key, entry), 0));
    watch.sink.initial(entries, at, next !== undefined);
    if (next === undefined) this.#attach(watch, at + 1);
    else this.#pageDue(() => this.#sendInitial(watch, at, next));
  }

  /** Adds to the load that the stream's client causes. */
  countSent(bytes: number): void {
    this.#parts.load.sent(this.#parts.access.source, bytes);
  }

  /** Ends the watches for which the caller no longer has permission. */
  #endUnallowed(): void {
    const { access, stream, node } = this.#parts;
    if (access.isOutdated) this.#accessVersion += 1;
    const problem = access.renew();
    if (problem !== undefined) stream.fail(problem);
    // This runs twice a second to check tokens, mostly with unchanged permissions.
    const isDue =
      this.#sweptVersion !== this.#accessVersion || (this.#hasUnchecked && !node.hasLeaderContact);
    if (this.#isSweeping || !isDue) return;
    if (!node.hasLeaderContact) this.#hasUnchecked = false;
    this.#sweptVersion = this.#accessVersion;
    this.#isSweeping = true;
    const done = (): void => {
      this.#isSweeping = false;
    };
    node.watches.sweeps.run(this.#watches, (watch) => this.#checkAccess(watch), done);
  }

  #checkAccess(watch: ClientWatch): void {
    const { access, node } = this.#parts;
    const hasBegun = watch.accessVersion !== undefined;
    // A watch that still waits for its read index is checked when it starts. On a partitioned node it may
    // never start, so check it now.
    if (hasBegun ? watch.accessVersion === this.#accessVersion : node.hasLeaderContact) return;
    if (hasBegun) watch.accessVersion = this.#accessVersion;
    const denial = access.check(hasBegun ? watch.spec : access.narrowed(watch.spec));
    if (denial !== undefined) this.end(watch, denial);
  }

  /** Whether a watch still exists and may receive events. */
  isAllowed(watch: ClientWatch): boolean {
    if (this.#watches.size === 0) return false;
    if (this.#parts.access.isOutdated) this.#endUnallowed();
    // The background permission check may not have reached this watch yet.
    this.#checkAccess(watch);
    return this.#watches.has(watch);
  }

  /** Ends every watch, over several iterations of the event loop if there are many, and then calls `done`. */
  endAll(problem: Problem, done: () => void): void {
    const watches = this.#watches;
    this.#watches = new Set();
    this.#parts.node.watches.sweeps.run(watches, (watch) => this.#ended(watch, problem), done);
  }

  /** Ends a watch. Does nothing if it has already ended. */
  end(watch: ClientWatch, problem: Problem): void {
    if (this.#watches.delete(watch)) this.#ended(watch, problem);
  }

  #ended(watch: ClientWatch, problem: Problem): void {
    this.#parts.access.auditDenial(watch.spec, problem);
    this.#detach(watch);
    watch.sink.ended(problem);
  }

  #detach({ attached, stopWaiting }: ClientWatch): void {
    if (attached !== undefined) this.#parts.node.watches.remove(attached);
    stopWaiting?.();
  }

  /** Stops all deliveries. Called when the stream has ended. */
  close(): void {
    this.#unsubscribe();
    const watches = this.#watches;
    this.#watches = new Set();
    this.#parts.node.watches.sweeps.run(watches, (watch) => this.#detach(watch));
    this.#pages = [];
  }
}

/** Shared, because every lock release cancels a watch, and capturing a stack is slow. */
const cancelledByClient = new RequestError("CANCELLED", "cancelled by the client");

/** One watch of a stream, from its request to its end. */
export class ClientWatch implements WatchSink {
  spec: WatchSpec;
  /** The version of the permissions that it was last checked against; undefined until it begins. */
  accessVersion: number | undefined;
  readonly sink: ClientWatchSink;
  /** The watch in the hub. Undefined until it starts receiving changes. */
  attached: Watch | undefined;
  /** Cancels the notification that the watched queue entry has acquired its lock. */
  stopWaiting: (() => void) | undefined;
  readonly #watches: ClientWatches;

  constructor(watches: ClientWatches, spec: WatchSpec, sink: ClientWatchSink) {
    this.#watches = watches;
    this.spec = spec;
    this.sink = sink;
  }

  get blocked(): boolean {
    return this.#watches.blocked || this.sink.blocked === true;
  }

  get outlivesLeader(): boolean {
    return this.#watches.outlivesLeader;
  }

  events(changes: readonly Change[], revision: number, more: boolean, remaining: number): void {
    if (!this.#watches.isAllowed(this)) return;
    this.#watches.countSent(changes.reduce((sum, { key, entry }) => sum + eventBytes(key, entry), 0));
    this.sink.events(changes, revision, more, remaining);
  }

  progress(at: number): void {
    if (this.#watches.isAllowed(this)) this.sink.progress(at);
  }

  end(code: WatchEndCode | "TOO_LARGE", message: string, at: number): void {
    this.#watches.end(this, new RequestError(code, message, at));
  }

  /** Cancels the watch at the client's request. */
  cancel(): void {
    this.#watches.end(this, cancelledByClient);
  }
}
