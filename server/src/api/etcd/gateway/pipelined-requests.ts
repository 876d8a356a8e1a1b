import type { RequestListener } from "node:http";
import type { Socket } from "node:net";
import { bounds } from "../../../bounds.js";

/** For each connection, the number of requests that wait behind an earlier one. */
const queued = new WeakMap<Socket, number>();

/**
 * Starts a pipelined HTTP/1 request only when its response can be sent. A queued response would hold memory
 * that the one ahead may need, and Node.js would not close it with its connection.
 */
export function inOrder(serve: RequestListener): RequestListener {
  return (request, response) => {
    if (response.socket !== null) return serve(request, response);
    const { socket } = request;
    // Node.js resumes the socket by itself after each request.
    if (!queued.has(socket)) socket.on("resume", pauseIfFull);
    queued.set(socket, (queued.get(socket) ?? 0) + 1);
    pauseIfFull.call(socket);
    response.once("socket", () => {
      queued.set(socket, (queued.get(socket) ?? 1) - 1);
      if (queued.get(socket) === bounds.gatewayPipelinedMax) socket.resume();
      // Node.js would finish a response twice if it ended during this event.
      process.nextTick(() => socket.destroyed || serve(request, response));
    });
  };
}

function pauseIfFull(this: Socket): void {
  if ((queued.get(this) ?? 0) > bounds.gatewayPipelinedMax) this.pause();
}
