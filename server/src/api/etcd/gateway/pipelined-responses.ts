import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { isMessage, type Message } from "@bufbuild/protobuf";
import { LeaseTimeToLiveRequestSchema, RangeRequestSchema, TxnRequestSchema } from "#proto/etcd";
import type { PipelinePlace } from "../../../operations/limits/call-memory.ts";

/** For each connection, the responses that wait behind an earlier one. */
const queues = new WeakMap<Socket, Set<ServerResponse>>();

/**
 * Makes a pipelined HTTP/1 response close with its connection. Node.js closes only the response that has the
 * socket, so the calls of the others would hold their memory forever.
 */
export function closeWithConnection({ socket }: IncomingMessage, response: ServerResponse): void {
  if (response.socket !== null) return;
  const queue = queues.get(socket) ?? new Set();
  if (!queues.has(socket))
    socket.once("close", () => {
      for (const queued of queue) queued.destroy().emit("close");
    });
  queues.set(socket, queue.add(response));
  response.once("socket", () => queue.delete(response));
}

/** Returns the place of a response that waits behind an earlier one, and otherwise undefined. */
export function placeInPipeline(response: ServerResponse): PipelinePlace | undefined {
  if (response.socket !== null) return undefined;
  // A promise, because Node.js is still handing the socket over when it emits the event.
  const first = new Promise((resolve) => response.once("socket", resolve).once("close", resolve));
  return {
    get isQueued() {
      return response.socket === null && !response.destroyed && !response.writableEnded;
    },
    whenFirst: (proceed) => void first.then(() => proceed()),
  };
}

/** For each connection, a promise that resolves once the reads that were queued so far have their results. */
const queuedReads = new WeakMap<Socket, Promise<void>>();

/**
 * Serves a call whose response is queued. A large read runs again when it is first in line, so other calls
 * wait for the reads ahead of them. Otherwise a read would see a write that was requested after it.
 */
export async function serveQueued<Result>(
  socket: Socket,
  place: PipelinePlace,
  request: Message,
  serve: () => Promise<Result>,
): Promise<Result> {
  const reads = queuedReads.get(socket);
  if (isRead(request)) {
    const result = serve();
    queuedReads.set(
      socket,
      Promise.allSettled([reads, result]).then(() => undefined),
    );
    return await result;
  }
  // A later read may have been admitted sooner, and would wait for this call.
  if (reads !== undefined) await Promise.race([reads, new Promise<void>((first) => place.whenFirst(first))]);
  return await serve();
}

function isRead(request: Message | undefined): boolean {
  if (isMessage(request, TxnRequestSchema))
    return [...request.success, ...request.failure].every((operation) => isRead(operation.request.value));
  return isMessage(request, RangeRequestSchema) || isMessage(request, LeaseTimeToLiveRequestSchema);
}
