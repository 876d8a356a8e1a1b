import { type ServerDuplexStream, status } from "@grpc/grpc-js";
import {
  ErrorCode,
  grpcServiceDefinition,
  type WatchCreate,
  type WatchEvents,
  type WatchInitial,
  type WatchReply,
  type WatchRequest,
  WatchService,
} from "#proto";
import { sendHeartbeats } from "./scripted-heartbeats.ts";
import type { ScriptedNode } from "./scripted-node.ts";
import { splitEvents, splitInitial } from "./split-replies.ts";
import type { UpstreamCall } from "./upstream.ts";
import { trailer, wireError } from "./wire-errors.ts";

type WatchCall = ServerDuplexStream<WatchRequest, WatchReply>;
type Body = WatchReply["reply"];

/** A client's stream, and the stream to the server that serves it. */
interface Relay {
  readonly call: WatchCall;
  readonly upstream: UpstreamCall<WatchRequest>;
  /** The requests that the server has not responded to yet, by watch ID. */
  readonly creating: Map<bigint, WatchCreate>;
  readonly open: Set<bigint>;
}

const { watch } = grpcServiceDefinition(WatchService);

/** The watch streams of a scripted node. They relay the server's replies, with the faults that a test sets. */
export class ScriptedWatches {
  /** The create requests that have been responded to. */
  readonly creates: WatchCreate[] = [];
  /** The total number of streams opened. */
  opened = 0;
  /** The total number of events sent, counted once for each watch. */
  eventsSent = 0;
  /** Whether lock waiters are told of their grant: normally, or never. */
  grants: "sent" | "withheld" = "sent";
  /** Drops all events, as if they were still on their way. */
  withholdsEvents = false;
  /** Fails every new stream at once with this code. */
  rejection: ErrorCode | undefined;
  /** Ends every new watch at once with this code. */
  refusal: ErrorCode | undefined;
  /** Delays new watches until it resolves. The server creates them only then. */
  createsAfter: Promise<void> | undefined;
  /** The number of upcoming watches that fail with COMPACTED after the first page of their initial entries. */
  compactInitial = 0;
  /** Initial entries per page, and whether to break the streams after the first page. */
  initialPageEntries = Number.POSITIVE_INFINITY;
  breakInitialOnce = false;
  /** Events per reply, and whether to break the streams after the first part of a revision. */
  replyEvents = Number.POSITIVE_INFINITY;
  breakPartsOnce = false;
  readonly #node: ScriptedNode;
  readonly #relays = new Set<Relay>();

  constructor(node: ScriptedNode) {
    this.#node = node;
  }

  /** How many streams are open. */
  get streams(): number {
    return this.#relays.size;
  }

  /** How many watches are open. */
  get count(): number {
    return [...this.#relays].reduce((count, { open }) => count + open.size, 0);
  }

  serve(call: WatchCall): void {
    this.opened += 1;
    if (this.rejection !== undefined) {
      call.emit("error", { code: status.UNAUTHENTICATED, metadata: trailer(this.rejection) });
      return;
    }
    const node = this.#node;
    const upstream = node.upstream.stream(watch, call.metadata, {
      onReply: (reply) => this.#relay(relay, reply),
      onEnd: (error) => this.#relays.has(relay) && (error ? call.emit("error", error) : call.end()),
    });
    const relay: Relay = { call, upstream, creating: new Map(), open: new Set() };
    this.#relays.add(relay);
    call.on("error", () => this.#drop(relay));
    call.on("cancelled", () => this.#drop(relay));
    call.on("end", () => upstream.end());
    let isAwaited = false;
    sendHeartbeats(
      call,
      () => (isAwaited ? { hasQuorum: node.hasQuorum, hasRequests: false, isStuck: false } : undefined),
      (value) => this.#send(relay, [0n], { case: "heartbeat", value }),
    );
    call.on("data", (message: WatchRequest) => {
      const { request } = message;
      isAwaited ||= request.case === "create" && request.value.heartbeats === true;
      if (request.case !== "create") upstream.write(message);
      else if (this.createsAfter === undefined) this.#create(relay, request.value);
      else void this.createsAfter.then(() => this.#create(relay, request.value));
    });
  }

  /** Stops serving the open streams, without telling their clients. */
  stop(): void {
    for (const relay of this.#relays) this.#drop(relay);
  }

  /** Breaks every stream, with this status. */
  breakStreams(code = status.UNAVAILABLE): void {
    for (const { call } of this.#relays) call.emit("error", { code, details: "broken" });
  }

  /** Tells every watch that it has received all events up to the current revision. */
  markProgress(): void {
    const value = {
      $typeName: "quorate.v1.WatchProgress" as const,
      revision: BigInt(this.#node.store.revision),
    };
    for (const relay of this.#relays) {
      for (const watchId of relay.open) this.#send(relay, [watchId], { case: "progress", value });
    }
  }

  /** Ends every watch. */
  end(code: ErrorCode): void {
    for (const relay of this.#relays) {
      for (const watchId of [...relay.open, ...relay.creating.keys()]) this.#end(relay, watchId, code);
    }
  }

  #create(relay: Relay, create: WatchCreate): void {
    relay.creating.set(create.watchId, create);
    if (this.refusal !== undefined) {
      this.#end(relay, create.watchId, this.refusal);
      return;
    }
    const historyId = this.#node.upstream.translate(create.historyId);
    const value = { ...create, historyId };
    relay.upstream.write({ $typeName: "quorate.v1.WatchRequest", request: { case: "create", value } });
  }

  #relay(relay: Relay, { watchId, alsoFor, reply }: WatchReply): void {
    this.#noteResponse(relay, watchId);
    const ids = [watchId, ...alsoFor].filter((id) => relay.open.has(id));
    if (ids.length === 0) return;
    switch (reply.case) {
      case "initial":
        this.#sendInitial(relay, watchId, reply.value);
        return;
      case "events":
        if (!this.withholdsEvents) this.#sendEvents(relay, ids, reply.value);
        return;
      case "acquired":
        if (this.grants === "sent") this.#send(relay, ids, reply);
        return;
      case "ended":
        relay.open.delete(watchId);
        this.#send(relay, ids, reply);
        return;
      default:
        this.#send(relay, ids, reply);
    }
  }

  #noteResponse({ creating, open }: Relay, watchId: bigint): void {
    const create = creating.get(watchId);
    if (create === undefined) return;
    creating.delete(watchId);
    open.add(watchId);
    this.creates.push(create);
  }

  #sendInitial(relay: Relay, watchId: bigint, initial: WatchInitial): void {
    for (const value of splitInitial(initial, this.initialPageEntries)) {
      this.#send(relay, [watchId], { case: "initial", value });
      if (value.more && this.compactInitial > 0) {
        this.compactInitial -= 1;
        this.#end(relay, watchId, ErrorCode.COMPACTED);
        return;
      }
      if (this.breakInitialOnce) {
        this.breakInitialOnce = false;
        this.breakStreams();
        return;
      }
    }
  }

  #sendEvents(relay: Relay, ids: readonly bigint[], events: WatchEvents): void {
    for (const value of splitEvents(events, this.replyEvents)) {
      this.#send(relay, ids, { case: "events", value });
      this.eventsSent += ids.length * value.events.length;
      if (value.more && this.breakPartsOnce) {
        this.breakPartsOnce = false;
        this.breakStreams();
        return;
      }
    }
  }

  #end(relay: Relay, watchId: bigint, code: ErrorCode): void {
    this.#noteResponse(relay, watchId);
    relay.open.delete(watchId);
    const cancel = { $typeName: "quorate.v1.WatchCancel" as const, watchId };
    relay.upstream.write({
      $typeName: "quorate.v1.WatchRequest",
      request: { case: "cancel", value: cancel },
    });
    const value = { $typeName: "quorate.v1.WatchEnded" as const, error: wireError(code) };
    this.#send(relay, [watchId], { case: "ended", value });
  }

  #send({ call }: Relay, [watchId = 0n, ...alsoFor]: readonly bigint[], reply: Body): void {
    const { historyId } = this.#node;
    if (!call.writableEnded)
      call.write({ $typeName: "quorate.v1.WatchReply", watchId, alsoFor, historyId, reply });
  }

  #drop(relay: Relay): void {
    this.#relays.delete(relay);
    relay.creating.clear();
    relay.open.clear();
    relay.upstream.cancel();
  }
}
