import { ServerCredentials } from "@grpc/grpc-js";
import { hostOf } from "#common/address";
import type { Ports } from "../../../server/src/ports/ports.ts";
import { plainDialling } from "../../../server/src/transport/dialling.ts";
import type { Port } from "../../../server/src/transport/port.ts";
import { currentProcess } from "../world/world.ts";
import { currentNetwork } from "./ambient.ts";
import { CalledSocket } from "./frames/called-socket.ts";
import { CallingSocket } from "./frames/calling-socket.ts";

// Replaces the server's tls/ports.ts: the simulated network has no certificates.

/**
 * A real port distinguishes frames from gRPC by the first byte. The simulator uses a separate listener for
 * frames.
 */
const forFrames = (address: string): string => `${address}/frames`;

const plainPort: Port = {
  listen: (server, host, port, extra) =>
    new Promise((resolve, reject) => {
      const network = currentNetwork();
      if (extra !== undefined && "frames" in extra && !network.grpcOnlyProxy) {
        network.listen(forFrames(`${host}:${port}`), {
          process: currentProcess(),
          keepalive: undefined,
          accept: (connection) => extra.frames(new CalledSocket().attach(connection)),
        });
      }
      server.bindAsync(`${host}:${port}`, ServerCredentials.createInsecure(), (error) => {
        if (error === null) resolve();
        else reject(error);
      });
    }),
  dialling: (address, target = address) => {
    const { names } = currentNetwork();
    return {
      ...plainDialling(address),
      lookup: names && (() => names.lookup(hostOf(address))),
      connect: () => new CallingSocket().dial(forFrames(target)),
    };
  },
  close: () => undefined,
};

export async function openPorts(): Promise<Ports> {
  return {
    clients: plainPort,
    peers: plainPort,
    joining: plainPort.dialling,
    http: undefined,
    onClientConnection: () => undefined,
    guardHttp: () => undefined,
    rejectedConnections: new Map(),
    expiries: () => new Map(),
    certificateOf: () => undefined,
    filesOf: () => ({}),
    close: () => undefined,
  };
}
