import type { handleBidiStreamingCall, ServerDuplexStream } from "@grpc/grpc-js";
import {
  EventKind,
  grpcServiceDefinition,
  type StreamHeartbeat,
  type WatchCreate,
  type WatchReply,
  type WatchRequest,
  WatchService,
  type Written,
} from "#proto";
import type { WatchSpec } from "../../node/watches/watch.ts";
import type { Guard } from "../../operations/auth/guard.ts";
import { BYTE_KEYS, firstKey } from "../../operations/byte-keys.ts";
import { type Problem, problemOf, RequestError } from "../../operations/errors.ts";
import type { Operations } from "../../operations/operations.ts";
import { directoryKeyOf, keyOf } from "../../operations/path.ts";
import type {
  ClientWatch,
  ClientWatches,
  ClientWatchSink,
  WatchStream,
} from "../../operations/watches/client-watches.ts";
import { WatchAccess } from "../../operations/watches/watch-access.ts";
import type { Change, Entry } from "../../state-machine/index.ts";
import { parentOf } from "../../state-machine/index.ts";
import { acceptEncodedMessages, tolerateSlowReader } from "../grpc/direct-writes.ts";
import type { EncodedMessage } from "../grpc/encoded-message.ts";
import { callerOf, type ServiceServer } from "../grpc/guarded-server.ts";
import { Outflow } from "../grpc/outflow.ts";
import type { SharedEncodings } from "../grpc/shared-encodings.ts";
import { toGrpcError, toWireError } from "./errors.ts";
import type { Heartbeats, WaitingStream } from "./heartbeats.ts";
import { type History, problemOfHistory } from "./history-binding.ts";
import { HolderProgress, type HolderWatch } from "./holder-progress.ts";
import { revision, toLockMode } from "./requests.ts";
import { WatchOutflow } from "./responses/watch-outflow.ts";

type Reply = Written<WatchReply> | EncodedMessage;
type Call = ServerDuplexStream<WatchRequest, Reply>;

/** The open watch streams of a node. */
export interface WatchStreams {
  readonly count: () => number;
  /** Returns the largest number of watches on any one stream. */
  readonly watchesMax: () => number;
}

/** Registers the Watch service on a gRPC server. */
export function addWatchService(
  server: ServiceServer,
  operations: Pick<Operations, "state" | "watches" | "quorum">,
  guard: Guard,
  heartbeats: Heartbeats,
): WatchStreams {
  const { watch: method } = grpcServiceDefinition(WatchService);
  const encodings: SharedEncodings = new Map();
  const holders = new HolderProgress(() => operations.quorum.confirm());
  const open = new Set<WatchConnection>();
  const watch: handleBidiStreamingCall<WatchRequest, Reply> = (call) => {
    const client = {
      call: { method: method.path.slice(1) },
      caller: callerOf(call),
      address: call.getPeer(),
    };
    const access = new WatchAccess(operations.state, guard, client);
    const connection = new WatchConnection(call, access, operations, encodings, heartbeats, holders);
    open.add(connection);
    call.once("close", () => open.delete(connection));
  };
  server.addService({ watch: { ...method } }, { watch });
  return { count: () => open.size, watchesMax: () => Math.max(0, ...[...open].map(({ count }) => count)) };
}

/**
 * A stream that multiplexes watches, identified by client-chosen IDs. An ID may be reused after its watch has
 * ended.
 */
class WatchConnection implements WatchStream, WaitingStream {
  readonly #call: Call;
  readonly #state: History;
  readonly #watches: ClientWatches;
  readonly #byId = new Map<bigint, WatchReplies>();
  readonly outflow: WatchOutflow;
  readonly #heartbeats: Heartbeats;
  readonly #holders: HolderProgress;
  /** The IDs of the watches that need heartbeats. */
  readonly #awaited = new Set<bigint>();
  /** Whether such a watch was requested since the last heartbeat. */
  #hasRequests = false;
  #closed = false;

  constructor(
    call: Call,
    access: WatchAccess,
    operations: Pick<Operations, "state" | "watches">,
    encodings: SharedEncodings,
    heartbeats: Heartbeats,
    holders: HolderProgress,
  ) {
    this.#holders = holders;
    this.#heartbeats = heartbeats;
    this.#call = call;
    this.#state = operations.state;
    acceptEncodedMessages(call);
    const outflow = new Outflow<Reply>(call, access.unsentBytes, () => this.#watches.drained());
    tolerateSlowReader(call, () => outflow.holdsLittle);
    this.outflow = new WatchOutflow(outflow, operations.state, encodings);
    this.#watches = operations.watches(access, this);
    call.on("data", (request: WatchRequest) => this.#receive(request));
    call.on("end", () => {
      this.#close();
      call.end();
    });
    call.on("close", () => this.#close());
    call.on("cancelled", () => this.#close());
    call.on("error", () => this.#close());
  }

  get count(): number {
    return this.#watches.count;
  }

  get blocked(): boolean {
    return this.outflow.blocked;
  }

  heartbeatState(): ReturnType<WaitingStream["heartbeatState"]> {
    const hasRequests = this.#hasRequests;
    this.#hasRequests = false;
    return this.#closed || this.#awaited.size === 0 ? undefined : { hasRequests, stalled: false };
  }

  sendHeartbeat(value: StreamHeartbeat, sent: () => void): void {
    const reply = { case: "heartbeat", value } as const;
    this.#call.write(
      { $typeName: "quorate.v1.WatchReply", watchId: 0n, reply, historyId: "", alsoFor: [] },
      sent,
    );
  }

  #receive({ request }: WatchRequest): void {
    switch (request.case) {
      case "create":
        this.#create(request.value);
        return;
      case "cancel":
        this.#byId.get(request.value.watchId)?.watch?.cancel();
        return;
      case undefined:
        this.fail(new RequestError("INVALID_ARGUMENT", "the watch request is empty"));
    }
  }

  /** Ends the stream and every watch on it. The client can still read what was sent before. */
  fail(problem: Problem): void {
    if (this.#closed) return;
    this.outflow.flush();
    this.#close();
    this.#call.emit("error", toGrpcError(problem));
  }

  #create(request: WatchCreate): void {
    const { watchId, historyId, initial } = request;
    const before = this.#byId.get(watchId);
    if (before?.watch !== undefined) {
      const message = `watch ${watchId} already exists on this stream`;
      this.#watches.end(before.watch, new RequestError("INVALID_ARGUMENT", message));
      return;
    }
    const replies = new WatchReplies(this.outflow, this.#holders, request, () => {
      this.#byId.delete(watchId);
      this.#awaited.delete(watchId);
    });
    const onAcquired = (at: number): void => {
      this.#awaited.delete(watchId);
      replies.acquired(at);
    };
    if (request.heartbeats) {
      this.#awaited.add(watchId);
      this.#hasRequests = true;
      this.#heartbeats.start(this);
    }
    try {
      if (initial && request.startRevision !== 0n) {
        throw new RequestError("INVALID_ARGUMENT", "initial and start_revision cannot be combined");
      }
      const problem = (): Problem | undefined => problemOfHistory(this.#state, historyId);
      // This check needs no quorum: if the node's history ID differs, no watch can resume on it.
      const historyProblem = problem();
      if (historyProblem?.code === "HISTORY_CHANGED") throw historyProblem;
      const spec = toSpec(request);
      const wanted = {
        spec,
        startRevision: revision(request.startRevision),
        initial,
        problem,
        lock: request.notifyAcquired
          ? { mode: toLockMode(parentOf(spec.key), request.lock), onAcquired }
          : undefined,
      };
      this.#byId.set(watchId, replies);
      replies.watch = this.#watches.add(wanted, replies);
    } catch (thrown) {
      replies.ended(problemOf(thrown));
    }
  }

  #close(): void {
    this.#closed = true;
    this.outflow.close();
    this.#watches.close();
    for (const replies of this.#byId.values()) this.#holders.forget(replies);
    this.#byId.clear();
  }
}

/** Sends one watch's events to the client. */
class WatchReplies implements ClientWatchSink, HolderWatch {
  /** Undefined until the watch starts. */
  watch: ClientWatch | undefined;
  readonly #outflow: WatchOutflow;
  readonly #watchId: bigint;
  readonly #previous: boolean;
  /** Whether the client accepts replies that are for several watches. */
  readonly #acceptsSharedReplies: boolean;
  readonly #notifiesAcquired: boolean;
  readonly #hasHeartbeats: boolean;
  readonly #forget: () => void;
  readonly #holders: HolderProgress;
  /** Whether the client takes progress notifications in place of heartbeats. */
  #acceptsProgress: boolean;

  constructor(outflow: WatchOutflow, holders: HolderProgress, request: WatchCreate, forget: () => void) {
    this.#holders = holders;
    this.#acceptsProgress = request.heartbeats === false;
    this.#outflow = outflow;
    this.#watchId = request.watchId;
    this.#previous = request.previous;
    this.#acceptsSharedReplies = request.sharedReplies;
    this.#notifiesAcquired = request.notifyAcquired === true;
    this.#hasHeartbeats = request.heartbeats === true;
    this.#forget = forget;
  }

  created(at: number): void {
    this.#outflow.write(this.#watchId, {
      case: "created",
      value: {
        $typeName: "quorate.v1.WatchCreated",
        revision: BigInt(at),
        ...(this.#notifiesAcquired && { notifiesAcquired: true }),
        ...(this.#hasHeartbeats && { heartbeats: true }),
      },
    });
  }

  acquired(at: number): void {
    this.#acceptsProgress ||= this.#hasHeartbeats;
    this.#outflow.write(this.#watchId, {
      case: "acquired",
      value: { $typeName: "quorate.v1.WatchAcquired", revision: BigInt(at) },
    });
  }

  initial(entries: readonly Entry[], at: number, more: boolean): void {
    this.#outflow.writeInitial(this.#watchId, entries, at, more);
  }

  events(changes: readonly Change[], at: number, more: boolean): void {
    if (this.#acceptsProgress) this.#holders.forget(this);
    const seen = { changes, revision: at, previous: this.#previous };
    if (this.#acceptsSharedReplies && !more) this.#outflow.share(this.#watchId, seen);
    else this.#outflow.writeEvents([this.#watchId], seen, more);
  }

  progress(at: number): void {
    if (this.#acceptsProgress) this.#holders.send(this, at);
    else this.sendProgress(at);
  }

  sendProgress(at: number): void {
    this.#outflow.write(this.#watchId, {
      case: "progress",
      value: { $typeName: "quorate.v1.WatchProgress", revision: BigInt(at) },
    });
  }

  ended(problem: Problem): void {
    this.#holders.forget(this);
    this.#forget();
    this.#outflow.write(this.#watchId, {
      case: "ended",
      value: { $typeName: "quorate.v1.WatchEnded", error: toWireError(problem) },
    });
  }
}

/** Converts a create request to a watch spec. */
function toSpec(request: WatchCreate): WatchSpec {
  const delivery = {
    previous: request.previous,
    puts: !request.exclude.includes(EventKind.PUT),
    deletes: !request.exclude.includes(EventKind.DELETE),
    progress: request.progress,
  };
  const { path, recursive } = request;
  // This path selects the whole store, as it does in a list.
  if (path === BYTE_KEYS && recursive) return { kind: "range", key: firstKey, end: undefined, ...delivery };
  return { kind: "path", key: recursive ? directoryKeyOf(path) : keyOf(path), recursive, ...delivery };
}
