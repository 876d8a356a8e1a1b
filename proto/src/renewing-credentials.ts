import type { Socket } from "node:net";
import type { Connector } from "./silent-connections.ts";

/** Credentials of grpc-js. */
interface Credentials {
  _createSecureConnector(target: unknown, options: object, ...rest: unknown[]): Connector;
}

/** The credentials for one connection, and the channel options that belong to them. */
interface Current {
  readonly credentials: Credentials;
  readonly options?: object;
}

/**
 * Returns TLS credentials that call `current` before each connection, including those that a channel opens
 * again by itself. If that fails, so does the connection. `base` may be any TLS credentials.
 */
export function renewingCredentials<Given extends Credentials>(
  base: Given,
  current: () => Current | Promise<Current>,
): Given {
  const make: Credentials["_createSecureConnector"] = (target, options, ...rest) => {
    let connector: Connector | undefined;
    const waitForReady = async (): Promise<void> => {
      const now = await current();
      connector = now.credentials._createSecureConnector(target, { ...options, ...now.options }, ...rest);
    };
    const connect = async (socket: Socket): ReturnType<Connector["connect"]> => {
      if (connector === undefined) throw new Error("unsupported version of @grpc/grpc-js: no waitForReady");
      return await connector.connect(socket);
    };
    return Object.assign(Object.create(base._createSecureConnector(target, options, ...rest)), {
      waitForReady,
      connect,
    });
  };
  return Object.assign(Object.create(base), { _createSecureConnector: make });
}
