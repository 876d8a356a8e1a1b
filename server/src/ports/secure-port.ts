import { createServer as createTcpServer, isIP, type Server as TcpServer } from "node:net";
import { connect, createServer, type TLSSocket, type TlsOptions, type Server as TlsServer } from "node:tls";
import type { Server } from "@grpc/grpc-js";
import type { Logger } from "pino";
import { type HostAndPort, hostAndPort, hostOf } from "#common/address";
import { expectedServer } from "#proto";
import type { Dialling } from "../transport/dialling.ts";
import type { ExtraProtocol, Port } from "../transport/port.ts";
import { portBounds } from "./bounds.ts";
import type { CertificateFiles } from "./certificate-files.ts";
import type { ConnectionBounds, GrpcPortName } from "./connection-bounds.ts";
import { Connections } from "./connections.ts";
import { DiallingCredentials } from "./dialling-credentials.ts";
import { HandshakeQueue } from "./handshake-queue.ts";
import { listenAt } from "./listening.ts";
import { lookupOf } from "./name-lookup.ts";
import { type PortConnections, portConnections } from "./port-connections.ts";

/** Milliseconds between warnings about expired callers, which dial several times a second. */
const WARNING_INTERVAL_MS = 60_000;

/**
 * A client that offers both protocols may be a gRPC client, which needs HTTP/2. The JSON gateway is served
 * over either.
 */
const preferred: NonNullable<TlsOptions["ALPNCallback"]> = ({ protocols }) =>
  ["h2", "http/1.1"].find((known) => protocols.includes(known));

/**
 * A port with TLS. New connections use the most recently loaded certificates. Existing connections stay open
 * unless their certificates are revoked.
 */
export class SecurePort implements Port {
  readonly #files: CertificateFiles;
  readonly #connections: Connections;
  readonly #logger: Logger;
  readonly #servers: TlsServer[] = [];
  readonly #listeners: TcpServer[] = [];
  /** Shared by the native and the etcd port, which also share the event loop. */
  readonly #handshakes = new HandshakeQueue();
  readonly #taken: PortConnections[] = [];
  readonly #name: GrpcPortName;
  readonly #bounds: ConnectionBounds;
  #isFollowing = false;
  #nextWarningMs = 0;

  constructor(
    name: GrpcPortName,
    files: CertificateFiles,
    connectionBounds: ConnectionBounds,
    logger: Logger,
  ) {
    this.#name = name;
    this.#bounds = connectionBounds;
    this.#files = files;
    this.#logger = logger;
    this.#connections = new Connections(logger);
  }

  /** Starts watching the certificate files on first use, so that an unused port does not poll them. */
  #follow(): void {
    if (this.#isFollowing) return;
    this.#isFollowing = true;
    this.#files.follow(() => {
      const { context, revocations } = this.#files.current;
      for (const server of this.#servers) server.setSecureContext(context);
      this.#connections.recheck(revocations);
    });
  }

  async listen(server: Server, host: string, port: number, extra?: ExtraProtocol): Promise<void> {
    this.#follow();
    const taken = portConnections(this.#name, server, extra);
    this.#taken.push(taken);
    const hasHttp = extra !== undefined && "http" in extra;
    await listenAt(host, port, () => {
      const protocols = hasHttp ? { ALPNCallback: preferred } : { ALPNProtocols: ["h2"] };
      const secured = this.#securedServer((socket) => taken.add(socket), protocols);
      this.#servers.push(secured);
      return this.#listenerFor(secured);
    });
  }

  /** Returns the server that accepts the connections of `secured`. Clients queue for it, and peers do not. */
  #listenerFor(secured: TlsServer): TcpServer {
    const listener = this.#name === "client" ? createTcpServer() : secured;
    this.#listeners.push(listener);
    this.#bounds.guard(this.#name, listener);
    if (listener !== secured)
      listener.on("connection", (socket) =>
        this.#handshakes.add(socket, () => secured.emit("connection", socket)),
      );
    // An error such as a failed accept does not affect other connections.
    listener.on("error", (error) => this.#logger.warn({ problem: error.message }, "error on a TLS port"));
    return listener;
  }

  /**
   * Creates a TLS server that passes connections to `accept`. If client certificates are required, only
   * clients with a valid one are passed on.
   */
  #securedServer(accept: (socket: TLSSocket) => void, protocols: TlsOptions): TlsServer {
    const secured = createServer({
      ...this.#files.current.context,
      requestCert: this.#files.requiresClientCertificate,
      rejectUnauthorized: this.#files.requiresClientCertificate,
      ...protocols,
      handshakeTimeout: portBounds.tlsHandshakeMs,
    });
    secured.on("secureConnection", (socket) => {
      socket.on("error", () => undefined);
      socket.setNoDelay();
      if (this.#connections.admit(socket, this.#files.current.revocations) === undefined) accept(socket);
    });
    secured.on("tlsClientError", (error, socket) => {
      const { remoteAddress: caller } = socket;
      this.#logger.debug({ caller, problem: error.message }, "a TLS handshake failed");
      if (
        String(socket.authorizationError) === "CERT_HAS_EXPIRED" &&
        performance.now() >= this.#nextWarningMs
      ) {
        this.#nextWarningMs = performance.now() + WARNING_INTERVAL_MS;
        this.#logger.warn({ port: this.#name }, "rejected a caller whose certificate or CA has expired");
      }
      // Close the socket, which Node.js leaves open after a handshake timeout.
      socket.destroy();
    });
    return secured;
  }

  readonly dialling: Dialling = (address, target = address) => {
    this.#follow();
    const { verify, options } = expectedServer(hostOf(address));
    const credentials = new DiallingCredentials(this.#files, this.#connections, verify);
    const at = hostAndPort(target);
    return {
      credentials,
      options,
      lookup: lookupOf(address),
      connect: at && (() => this.#connect(at, hostOf(address), verify)),
    };
  };

  /**
   * Opens a TLS connection. Writes are buffered until the server's certificate is verified and checked for
   * revocation.
   */
  #connect(
    { host, port }: HostAndPort,
    name: string,
    verify: ReturnType<typeof expectedServer>["verify"],
  ): TLSSocket {
    const socket = connect({
      ...this.#files.current.context,
      host,
      port,
      ...(isIP(name) === 0 ? { servername: name } : {}),
      ...verify,
      rejectUnauthorized: true,
    });
    socket.setNoDelay();
    socket.cork();
    socket.once("secureConnect", () => {
      if (this.#connections.admit(socket, this.#files.current.revocations) === undefined) socket.uncork();
    });
    return socket;
  }

  close(): void {
    this.#servers.length = 0;
    for (const listener of this.#listeners.splice(0)) listener.close();
    this.#handshakes.close();
    for (const taken of this.#taken.splice(0)) taken.close();
  }
}
