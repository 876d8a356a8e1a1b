import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import type { ChannelCredentials } from "@grpc/grpc-js";
import { endingSilentConnections } from "#proto";
import { immediately } from "../process/immediate.ts";

const NEW_SOCKETS = "net.client.socket";

/**
 * Returns credentials for one channel that call `dialled` with its socket, while that is still connecting.
 */
export function observingDials(
  credentials: ChannelCredentials,
  dialled: (socket: Socket) => void,
): ChannelCredentials {
  return endingSilentConnections(credentials, (keep) =>
    nextDial((socket) => {
      dialled(socket);
      keep(socket);
    }),
  );
}

/**
 * Calls `dialled` with the socket that the awaiting code opens next. grpc-js exposes a socket only once it is
 * connected, and does not abort the attempt when its channel is closed. If packets are dropped, the kernel's
 * retries would keep the process alive for two minutes.
 *
 * The promise resolves in a dedicated callback, so that another client's socket cannot be mistaken for this
 * one.
 */
function nextDial(dialled: (socket: Socket) => void): Promise<void> {
  const onSocket = (message: unknown): void => dialled((message as { readonly socket: Socket }).socket);
  return new Promise((resolve) => {
    immediately(() => {
      subscribe(NEW_SOCKETS, onSocket);
      resolve();
    });
    immediately(() => unsubscribe(NEW_SOCKETS, onSocket));
  });
}
