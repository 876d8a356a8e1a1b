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
    const count = (queued.get(socket) ?? 0) + 1;
    queued.set(socket, count);
    if (count > bounds.gatewayPipelinedMax) socket.destroy();
    response.once("socket", () => {
      queued.set(socket, (queued.get(socket) ?? 1) - 1);
      // Node.js would finish a response twice if it ended during this event.
      process.nextTick(() => socket.destroyed || serve(request, response));
    });
  };
}
