import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { immediately } from "../process/immediate.js";

const NEW_SOCKETS = "net.client.socket";

/**
 * Tells `dialled` of the socket that is opened by whoever awaits the result. grpc-js shows a socket only when
 * it is connected, and does not end the attempt when its channel is closed. Where packets are dropped, that
 * would keep the process alive for two minutes, as long as the kernel retries.
 *
 * The promise resolves in a callback of its own, in which nothing else runs: so no socket of another client
 * in the process is mistaken for this one.
 */
export function nextDial(dialled: (socket: Socket) => void): Promise<void> {
  const note = (message: unknown): void => dialled((message as { readonly socket: Socket }).socket);
  return new Promise((resolve) => {
    immediately(() => {
      subscribe(NEW_SOCKETS, note);
      resolve();
    });
    immediately(() => unsubscribe(NEW_SOCKETS, note));
  });
}
