import { once } from "node:events";
import type { Server as HttpServer } from "node:http";
import type { Server as GrpcServer } from "@grpc/grpc-js";
import type { HostAndPort } from "#common/address";
import { bounds } from "../bounds.ts";
import { type ConfigurationError, NotThereYet } from "../options/configuration-error.ts";
import type { ExtraProtocol, Port } from "../transport/port.ts";

/** @throws NotThereYet if it cannot listen. `flag` names the option that sets the address. */
export async function listenGrpc(
  server: GrpcServer,
  port: Port,
  address: HostAndPort,
  flag: string,
  extra?: ExtraProtocol,
): Promise<void> {
  try {
    await port.listen(server, address.host, address.port, extra);
  } catch (error) {
    throw cannotListen(`${address.host}:${address.port}`, flag, error);
  }
}

/** @throws NotThereYet if it cannot listen. */
export async function listenHttp(server: HttpServer, { host, port }: HostAndPort): Promise<void> {
  server.listen(port, host);
  try {
    await once(server, "listening");
  } catch (error) {
    throw cannotListen(`${host}:${port}`, "--http-listen", error);
  }
}

function cannotListen(address: string, flag: string, cause: unknown): ConfigurationError {
  return new NotThereYet(`cannot listen on ${address} (${flag}): ${listenProblem(String(cause))}`, { cause });
}

function listenProblem(error: string): string {
  if (error.includes("EADDRINUSE")) return "the port is in use. Check whether this node is already running";
  if (error.includes("EADDRNOTAVAIL"))
    return "this machine does not have that address (EADDRNOTAVAIL). Correct it, or bring the network up";
  return error;
}

/** Waits for in-flight calls to finish, with a timeout in case a client keeps its connection open. */
export async function shutdown(server: GrpcServer): Promise<void> {
  await new Promise<void>((resolve) => {
    const forced = setTimeout(() => {
      server.forceShutdown();
      resolve();
    }, bounds.shutdownGraceMs / 5);
    server.tryShutdown(() => {
      clearTimeout(forced);
      resolve();
    });
  });
}
