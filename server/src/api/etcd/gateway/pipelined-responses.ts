import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { PipelinePlace } from "../../../operations/limits/call-memory.js";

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
