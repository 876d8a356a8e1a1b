import { ServerCredentials } from "@grpc/grpc-js";
import type { Ports } from "../../../server/src/ports/ports.js";
import { plainDialling } from "../../../server/src/transport/dialling.js";
import type { Port } from "../../../server/src/transport/port.js";

// Replaces the server's tls/ports.ts: the simulated network has no certificates.

const plainPort: Port = {
  listen: (server, host, port) =>
    new Promise((resolve, reject) => {
      server.bindAsync(`${host}:${port}`, ServerCredentials.createInsecure(), (error) => {
        if (error === null) resolve();
        else reject(error);
      });
    }),
  dialling: plainDialling,
  close: () => undefined,
};

export async function openPorts(): Promise<Ports> {
  return {
    clients: plainPort,
    peers: plainPort,
    http: undefined,
    guardHttp: () => undefined,
    refusedConnections: new Map(),
    expiries: () => new Map(),
    filesOf: () => ({}),
    close: () => undefined,
  };
}
