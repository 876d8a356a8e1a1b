import type { Written } from "#proto";
import type { WatchCreateRequest, WatchRequest, WatchResponse } from "#proto/etcd";
import { bounds } from "../../../bounds.ts";
import type { WatchSpec } from "../../../node/watches/watch.ts";
import { enabledMeanwhile } from "../../../operations/auth/callers.ts";
import type { Problem } from "../../../operations/errors.ts";
import type { Operations } from "../../../operations/operations.ts";
import type {
  ClientWatch,
  ClientWatches,
  ClientWatchSink,
  WatchStream,
} from "../../../operations/watches/client-watches.ts";
import type { WatchAccess } from "../../../operations/watches/watch-access.ts";
import type { Change } from "../../../state-machine/index.ts";
import { apiBounds } from "../../bounds.ts";
import type { EncodedMessage } from "../../grpc/encoded-message.ts";
import { Outflow, type ReplyMemory } from "../../grpc/outflow.ts";
import { bytesOfChange, type SharedEncodings, SharedList } from "../../grpc/shared-encodings.ts";
import { type EtcdError, etcdError, etcdErrorOf } from "../errors.ts";
import type { Headers } from "../header.ts";
import type { EtcdStream, StreamHandler } from "../method.ts";
import { numberOf } from "../numbers.ts";
import { CollectedRevision } from "./collected-revision.ts";
import {
  jsonResponses,
  NO_WATCH,
  protobufResponses,
  type ResponseFormat,
  toWatchResponse,
  type WatchResponseFields,
  withEvents,
} from "./watch-responses.ts";
import { toSpec } from "./watch-specs.ts";

/** Bytes that a response takes besides its events. */
const RESPONSE_BYTES = 64;
/** Milliseconds between checks of whether all watches have caught up, while a progress request waits. */
const PROGRESS_POLL_MS = 50;

/** Maximum number of requests queued on a stream while a watch is being created. */
const REQUESTS_MAX = 1_024;

/** Number of events from which a response takes milliseconds to encode, so that its encoding is shared. */
const SHARED_EVENTS_MIN = 512;

type Reply = Written<WatchResponse> | EncodedMessage;

export interface WatchStreamParts {
  readonly operations: Pick<Operations, "pace" | "watches">;
  readonly headers: Headers;
  readonly encodings: SharedEncodings;
}

/**
 * One stream of etcd's Watch service.
 *
 * Invariants: a watch's first response reports its creation. Requests are served sequentially, so these
 * responses are in request order. A revision is sent in one response, unless the client accepts fragments.
 * Nothing is sent between fragments: clientv3 has one reassembly buffer per stream, and would drop events.
 */
export class EtcdWatchStream implements StreamHandler<WatchRequest>, WatchStream {
  /**
   * As in etcd, watches stay open without a leader. `LeaderLoss` ends the streams whose clients require one.
   */
  readonly outlivesLeader = true;
  readonly watchesMax = apiBounds.etcdWatchesPerStreamMax;
  readonly #stream: EtcdStream<Written<WatchResponse>>;
  readonly #parts: WatchStreamParts;
  readonly #outflow: Outflow<Reply>;
  readonly #watches: ClientWatches;
  readonly #byId = new Map<bigint, EtcdWatch>();
  readonly #requests: WatchRequest[] = [];
  #isCreating = false;
  #nextId = 0n;
  #progressTimer: NodeJS.Timeout | undefined;
  #isOver = false;
  #isFailing = false;
  /** The watch that has been sent some fragments of a revision, but not the last. */
  #fragmented: bigint | undefined;
  /**
   * Responses deferred until the last fragment is sent. No request is served meanwhile, so each watch adds at
   * most two.
   */
  readonly #deferred: Reply[] = [];
  /** The watch whose revision is being collected. The others wait, so that a stream holds only one. */
  #collecting: { readonly id: bigint; readonly revision: CollectedRevision } | undefined;
  readonly #format: ResponseFormat;

  constructor(stream: EtcdStream<Written<WatchResponse>>, access: WatchAccess, parts: WatchStreamParts) {
    this.#stream = stream;
    this.#parts = parts;
    this.#format = stream.isJson === true ? jsonResponses : protobufResponses;
    this.#outflow = new Outflow(stream, stream.client.limiter.unsentBytes, () => this.#watches.drained());
    this.#watches = parts.operations.watches(access, this);
  }

  get blocked(): boolean {
    return this.#outflow.blocked;
  }

  /** Whether a watch must wait for memory, or for the rest of another watch's revision. */
  isWaiting(id: bigint): boolean {
    const collecting = this.#collecting;
    if (collecting === undefined) return this.#isHeldBack(id);
    return collecting.id !== id || collecting.revision.isWaiting;
  }

  #isHeldBack(id: bigint): boolean {
    return this.#fragmented !== undefined && this.#fragmented !== id;
  }

  request(request: WatchRequest): void {
    if (this.#isOver) return;
    this.#requests.push(request);
    if (this.#requests.length >= REQUESTS_MAX) this.#stream.pause();
    this.#serve();
  }

  /** A client that has half-closed the stream still receives events. */
  finished(): void {}

  closed(): void {
    this.#stop();
    this.#outflow.close();
  }

  #stop(): void {
    this.#isOver = true;
    this.#collecting?.revision.release();
    this.#collecting = undefined;
    clearTimeout(this.#progressTimer);
    this.#watches.close();
    this.#byId.clear();
  }

  fail(problem: Problem): void {
    if (this.#isOver || this.#isFailing) return;
    this.#isFailing = true;
    const end = (): void => {
      if (this.#isOver) return;
      this.#stop();
      this.#stream.end(etcdErrorOf(problem));
    };
    // Cancel each watch first: clients log in again when UNAUTHENTICATED cancels a watch, but not when it
    // ends their stream. If authentication was just enabled, end only the stream, so that clients resume
    // their watches on a new one.
    if (problem.code === "UNAUTHENTICATED" && problem !== enabledMeanwhile)
      this.#watches.endAll(problem, end);
    else end();
  }

  #serve(): void {
    while (!this.#isCreating && !this.#isOver && !this.#isFailing && this.#fragmented === undefined) {
      const request = this.#requests.shift()?.requestUnion;
      if (request === undefined) {
        if (!this.#outflow.blocked) this.#stream.resume();
        return;
      }
      if (request.case === "createRequest") this.#create(request.value);
      else if (request.case === "cancelRequest") this.#byId.get(request.value.watchId)?.watch?.cancel();
      else if (request.case === "progressRequest") this.#progress();
    }
  }

  /** Marks the watch creation as finished, so that the next request can be served. */
  #created(): void {
    this.#isCreating = false;
    // Deferred, so that it does not run inside the call that creates the watch.
    process.nextTick(() => this.#serve());
  }

  #create(request: WatchCreateRequest): void {
    const spec = toSpec(request);
    const start = numberOf(request.startRevision);
    if (start < 0) {
      this.send(NO_WATCH, { created: true, canceled: true, cancelReason: etcdError("compacted").message });
      return;
    }
    // A rejected watch does not consume an ID.
    const id = spec === undefined ? undefined : this.#idFor(request.watchId);
    if (spec === undefined || id === undefined) {
      const problem =
        spec === undefined ? "watcher range is empty" : "duplicate watch ID provided on the WatchStream";
      this.send(NO_WATCH, { created: true, canceled: true, cancelReason: `mvcc: ${problem}` });
      return;
    }
    this.#isCreating = true;
    let isCreating = true;
    const watch = new EtcdWatch(this, id, spec, request.fragment, (isOver) => {
      if (isOver) {
        this.#byId.delete(id);
        this.#endCollection(id)?.release();
      }
      // Report completion only once. This callback runs again when the watch ends, when another watch may be
      // being created.
      if (isCreating) this.#created();
      isCreating = false;
    });
    this.#byId.set(id, watch);
    watch.watch = this.#watches.add(
      { spec, startRevision: start, initial: false, acceptsFutureRevision: true },
      watch,
    );
  }

  /**
   * Returns the watch ID that the client requested, or a free one if it requested none. Returns undefined if
   * the requested ID is in use.
   */
  #idFor(wanted: bigint): bigint | undefined {
    if (wanted !== 0n) return this.#byId.has(wanted) ? undefined : wanted;
    while (this.#byId.has(this.#nextId)) this.#nextId += 1n;
    this.#nextId += 1n;
    return this.#nextId - 1n;
  }

  /**
   * Responds once every watch has been sent all existing changes, so that no event of an earlier revision can
   * follow.
   */
  #progress(): void {
    if (this.#progressTimer !== undefined || this.#byId.size === 0) return;
    this.#parts.operations.pace.run(
      () => {
        if (this.#isOver || this.#isFailing || this.#progressTimer !== undefined) return;
        const revision = this.#watches.syncedRevision;
        if (revision !== undefined) {
          this.send(NO_WATCH, {}, revision);
          return;
        }
        this.#progressTimer = setTimeout(() => {
          this.#progressTimer = undefined;
          this.#progress();
        }, PROGRESS_POLL_MS);
      },
      () => undefined,
    );
  }

  /** Sends a response without events. All events up to `revision` have been delivered. */
  send(id: bigint, fields: WatchResponseFields, revision?: number): void {
    const { headers } = this.#parts;
    const header = revision === undefined ? headers.now() : headers.at(revision);
    const response = toWatchResponse(id, header, fields);
    if (this.#isHeldBack(id)) this.#deferred.push(response);
    else {
      this.#write(response, 0);
      if (fields.canceled) this.#endFragments();
    }
  }

  /** Sends a watch a batch of changes that ends at `revision`. */
  sendEvents(id: bigint, { changes, revision, more, bytes }: EventBatch, withPrevious: boolean): void {
    const head = toWatchResponse(id, this.#parts.headers.at(revision), { fragment: more });
    if (this.#outflow.mustShare(bytes) || changes.length >= SHARED_EVENTS_MIN) {
      const events = new SharedList(this.#parts.encodings);
      events.addEvents(changes, withPrevious, this.#format);
      this.#write(this.#format.message(head, events.buffers()), bytes, events);
    } else this.#write(withEvents(head, changes, withPrevious), bytes);
    if (more) this.#fragmented = id;
    else this.#endFragments();
  }

  /**
   * Sends a watch a batch of changes, or keeps it until its revision is complete. Returns false if that
   * revision is too large for one response.
   */
  sendUnfragmented(id: bigint, batch: EventBatch, withPrevious: boolean): boolean {
    if (!batch.more && this.#collecting === undefined) {
      this.sendEvents(id, batch, withPrevious);
      return true;
    }
    const { encodings, headers } = this.#parts;
    const { limiter } = this.#stream.client;
    this.#collecting ??= {
      id,
      revision: new CollectedRevision(new SharedList(encodings), limiter, () => this.#watches.drained()),
    };
    const { revision } = this.#collecting;
    if (revision.bytes + batch.bytes > bounds.unpagedResponseBytesMax) return false;
    revision.events.addEvents(batch.changes, withPrevious, this.#format);
    revision.added(batch.changes.length, batch.bytes, batch.remaining);
    if (batch.more) return true;
    this.#endCollection(id);
    const head = toWatchResponse(id, headers.at(batch.revision), {});
    this.#write(this.#format.message(head, revision.events.buffers()), revision.bytes, revision);
    return true;
  }

  /** Lets the other watches continue if this one was collecting a revision, and returns that revision. */
  #endCollection(id: bigint): CollectedRevision | undefined {
    if (this.#collecting?.id !== id) return undefined;
    const { revision } = this.#collecting;
    this.#collecting = undefined;
    this.#watches.drained();
    return revision;
  }

  #endFragments(): void {
    if (this.#fragmented === undefined) return;
    this.#fragmented = undefined;
    for (const response of this.#deferred.splice(0)) this.#write(response, 0);
    this.#watches.drained();
    process.nextTick(() => this.#serve());
  }

  #write(reply: Reply, bytes: number, memory?: ReplyMemory): void {
    if (this.#isOver) {
      memory?.release();
      return;
    }
    this.#outflow.reserve(bytes + RESPONSE_BYTES);
    this.#outflow.write(reply, bytes + RESPONSE_BYTES, memory);
  }
}

/** The changes of one watch response. */
interface EventBatch {
  readonly changes: readonly Change[];
  readonly revision: number;
  /** Whether more fragments of the revision follow. */
  readonly more: boolean;
  /** The number of changes in those fragments. */
  readonly remaining: number;
  readonly bytes: number;
}

/** One watch. */
class EtcdWatch implements ClientWatchSink {
  watch: ClientWatch | undefined;
  readonly #stream: EtcdWatchStream;
  readonly #id: bigint;
  readonly #withPrevious: boolean;
  readonly #acceptsFragments: boolean;
  /** Called when the watch is created, and when it ends. */
  readonly #notify: (isOver: boolean) => void;
  #isCreated = false;

  constructor(
    stream: EtcdWatchStream,
    id: bigint,
    { previous }: WatchSpec,
    takesParts: boolean,
    notify: (isOver: boolean) => void,
  ) {
    this.#stream = stream;
    this.#id = id;
    this.#withPrevious = previous;
    this.#acceptsFragments = takesParts;
    this.#notify = notify;
  }

  get blocked(): boolean {
    return this.#stream.isWaiting(this.#id);
  }

  created(revision: number): void {
    this.#isCreated = true;
    this.#stream.send(this.#id, { created: true }, revision);
    this.#notify(false);
  }

  /** Never called: etcd watches have no initial listing. */
  initial(): void {}

  events(changes: readonly Change[], revision: number, more: boolean, remaining: number): void {
    const bytes = changes.reduce((sum, change) => sum + bytesOfChange(change, this.#withPrevious), 0);
    // For a fragment, `revision` is the previous, complete revision.
    const batch = { changes, revision: more ? revision + 1 : revision, more, remaining, bytes };
    if (this.#acceptsFragments) this.#stream.sendEvents(this.#id, batch, this.#withPrevious);
    else if (!this.#stream.sendUnfragmented(this.#id, batch, this.#withPrevious))
      this.watch?.end("TOO_LARGE", revisionTooLargeMessage(batch.revision), revision);
  }

  progress(revision: number): void {
    this.#stream.send(this.#id, {}, revision);
  }

  ended(problem: Problem): void {
    this.#notify(true);
    if (problem.code === "COMPACTED") {
      if (!this.#isCreated) this.#stream.send(this.#id, { created: true });
      this.#stream.send(this.#id, { canceled: true, compactRevision: problem.revision ?? 0 });
    } else if (problem.code === "UNAVAILABLE" || problem.code === "NO_QUORUM") {
      // End the stream, so that the client resumes on another node.
      this.#stream.fail(problem);
    } else if (this.#isCreated)
      this.#stream.send(this.#id, { canceled: true, cancelReason: reasonOf(problem) });
    else this.#stream.send(NO_WATCH, { created: true, canceled: true, cancelReason: reasonOf(problem) });
  }
}

function revisionTooLargeMessage(revision: number): string {
  return `revision ${revision} has more than ${bounds.unpagedResponseBytesMax} bytes of changes: watch from it with fragments`;
}

/**
 * The cancel reason of a watch, in the wording that tells etcd clients whether to log in again; "" if the
 * client cancelled it.
 */
function reasonOf(problem: Problem): string {
  if (problem.code === "CANCELLED") return "";
  if (problem.code === "TOO_LARGE") return `etcdserver: ${problem.message}`;
  if (problem.code === "UNAUTHENTICATED")
    return reasonWithCode("Unauthenticated", etcdError("invalidAuthToken"));
  if (problem.code === "PERMISSION_DENIED")
    return reasonWithCode("PermissionDenied", etcdError("permissionDenied"));
  return etcdErrorOf(problem).message;
}

function reasonWithCode(code: string, { message }: EtcdError): string {
  return `rpc error: code = ${code} desc = ${message}`;
}
