import type { Socket } from "node:net";
import { unansweredWithoutTls } from "./connection-problem.ts";

/** The part of a grpc-js connector that is needed here. */
export interface Connector {
  connect(socket: Socket): Promise<{ readonly socket: Socket; readonly secure: boolean }>;
  waitForReady(): Promise<void>;
  destroy(): void;
}

/** Credentials of grpc-js. */
interface Credentials<Made extends Connector> {
  _createSecureConnector(...given: never[]): Made;
}

/**
 * Wraps the credentials of one channel so that closing the channel also closes connections on which the
 * server never sent anything. grpc-js (1.14) closes a connection only after the server's first HTTP/2 frame.
 * A hung process sends none, but the kernel still accepts connections for it, one for each dial.
 *
 * If `nextDial` is given, pending connection attempts are aborted too. It is awaited before each dial, and
 * provides that dial's socket.
 *
 * @throws Error if the credentials lack the internal method of grpc-js that this wraps.
 */
export function endingSilentConnections<Made extends Connector, Given extends Credentials<Made>>(
  credentials: Given,
  nextDial?: (dialled: (socket: Socket) => void) => Promise<void>,
): Given {
  if (typeof credentials._createSecureConnector !== "function")
    throw new Error("unsupported version of @grpc/grpc-js: its credentials have no _createSecureConnector");
  const make = (...given: never[]): Made => {
    const connector = credentials._createSecureConnector(...given);
    const silent = new Set<Socket>();
    let isClosed = false;
    const keep = (socket: Socket): void => {
      if (silent.has(socket)) return;
      silent.add(socket);
      socket.once("close", () => silent.delete(socket));
    };
    const throwIfClosed = (): void => {
      if (isClosed) throw new Error("the channel was closed");
    };
    const waitForReady = async (): Promise<void> => {
      await connector.waitForReady();
      await nextDial?.(keep);
      throwIfClosed();
    };
    const connect = async (socket: Socket): ReturnType<Connector["connect"]> => {
      throwIfClosed();
      keep(socket);
      const made = await connector.connect(socket);
      if (made.secure) silent.delete(socket);
      else reportSilentClose(socket, () => isClosed);
      return made;
    };
    const destroy = (): void => {
      isClosed = true;
      for (const socket of [...silent]) if (socket.bytesRead === 0) socket.destroy();
      connector.destroy();
    };
    return Object.assign(Object.create(connector), { waitForReady, connect, destroy });
  };
  return Object.assign(Object.create(credentials), { _createSecureConnector: make });
}

/**
 * Fails a plaintext connection with {@link unansweredWithoutTls} if the server closes it without sending
 * anything. A TLS port does that, whereas a plaintext port always sends its HTTP/2 settings first, even
 * during shutdown. grpc-js preserves only the text of an error.
 */
function reportSilentClose(socket: Socket, isClosedHere: () => boolean): void {
  let hasFailed = false;
  const isSilent = (): boolean => socket.bytesRead === 0 && !isClosedHere();
  socket.prependOnceListener("error", (error) => {
    hasFailed = true;
    if (isSilent()) error.message = unansweredWithoutTls;
  });
  socket.once("close", () => {
    if (hasFailed || !isSilent() || socket.listenerCount("error") < 2) return;
    socket.emit("error", new Error(unansweredWithoutTls));
  });
}
