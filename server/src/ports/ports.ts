import type { Server as NetServer } from "node:net";
import type { PeerCertificate, SecureVersion } from "node:tls";
import type { Logger } from "pino";
import { ConfigurationError } from "../options/configuration-error.ts";
import type { ServerOptions } from "../options/server-options.ts";
import type { Port } from "../transport/port.ts";
import { CertificateFiles, type CertificatePaths, type FilesCondition } from "./certificate-files.ts";
import { ConnectionBounds, type GrpcPortName } from "./connection-bounds.ts";
import { PlainPort } from "./plain-port.ts";
import { SecureHttp } from "./secure-http.ts";
import { SecurePort } from "./secure-port.ts";

/** The ports of a node, with TLS where certificates are given. */
export interface Ports {
  readonly clients: Port;
  readonly peers: Port;
  /** How to dial the client ports in --join. */
  readonly joining: Port["dialling"];
  /** Undefined without TLS. */
  readonly http: SecureHttp | undefined;
  /** Sets the listener that is called whenever a client connects. */
  onClientConnection(listener: () => void): void;
  /** Limits the connections of the HTTP port. */
  guardHttp(server: NetServer): void;
  /** Connections rejected because there were too many, by port name. */
  readonly rejectedConnections: ReadonlyMap<string, number>;
  /** When the certificates in use expire, in milliseconds since 1970, by port name. */
  expiries(): ReadonlyMap<string, number>;
  /** Returns the certificate that the named port uses now; undefined without TLS. */
  certificateOf(port: string): PeerCertificate | undefined;
  /** Returns the status of the named port's TLS files. */
  filesOf(port: string): FilesCondition;
  /** Stops accepting gRPC connections and watching the certificate files. */
  close(): void;
}

/** @throws ConfigurationError if certificate files are missing, unreadable or inconsistent. */
export async function openPorts(options: ServerOptions, logger: Logger): Promise<Ports> {
  const { clientTlsCert, clientTlsKey, clientTlsCa, clientTlsCrl } = options;
  const { peerTlsCert, peerTlsKey, peerTlsCa, peerTlsCrl } = options;
  const { httpTlsCert, httpTlsKey, httpTlsCa, httpTlsCrl } = options;
  const paths = {
    client: { cert: clientTlsCert, key: clientTlsKey, ca: clientTlsCa, crl: clientTlsCrl },
    peer: { cert: peerTlsCert, key: peerTlsKey, ca: peerTlsCa, crl: peerTlsCrl },
    http: { cert: httpTlsCert, key: httpTlsKey, ca: httpTlsCa, crl: httpTlsCrl },
  };
  const minVersion = `TLSv${options.tlsMinVersion}` as const;
  const opened = new Map<string, CertificateFiles>();
  for (const [port, given] of Object.entries(paths)) {
    const files = await certificateFiles(given, `--${port}-tls`, minVersion, logger);
    if (files !== undefined) opened.set(port, files);
  }
  const connections = new ConnectionBounds(logger);
  const grpcPort = (name: GrpcPortName): Port => {
    const files = opened.get(name);
    return files === undefined
      ? new PlainPort(name, connections)
      : new SecurePort(name, files, connections, logger);
  };
  const http = opened.get("http");
  const clients = grpcPort("client");
  const peers = grpcPort("peer");
  const joinFiles =
    options.joinTlsCa === "" || options.join.length === 0
      ? undefined
      : await certificateFiles({ ...paths.client, ca: options.joinTlsCa }, "--join-tls", minVersion, logger);
  return {
    clients,
    peers,
    joining: (joinFiles === undefined ? clients : new SecurePort("client", joinFiles, connections, logger))
      .dialling,
    http: http === undefined ? undefined : new SecureHttp(http),
    onClientConnection: (listener) => {
      connections.onClient = listener;
    },
    guardHttp: (server) => connections.guard("http", server),
    rejectedConnections: connections.rejected,
    expiries: () => new Map([...opened].map(([port, files]) => [port, files.current.expiresMs])),
    certificateOf: (port) => opened.get(port)?.current.own,
    filesOf: (port) => opened.get(port)?.condition ?? {},
    close: () => {
      clients.close();
      peers.close();
      joinFiles?.close();
      for (const files of opened.values()) files.close();
    },
  };
}

/**
 * Opens a port's certificate files, or returns undefined if none are configured. `flags` is the prefix of the
 * port's options.
 */
async function certificateFiles(
  paths: CertificatePaths,
  flags: string,
  minVersion: SecureVersion,
  logger: Logger,
): Promise<CertificateFiles | undefined> {
  const { cert, key, ca, crl } = paths;
  if (cert === "" && key === "" && ca === "" && crl === "") return undefined;
  if (cert === "" || key === "") {
    throw new ConfigurationError(
      `${flags}-cert and ${flags}-key must be given together, and ${flags}-ca and -crl require them`,
    );
  }
  if (crl !== "" && ca === "") {
    throw new ConfigurationError(
      `${flags}-crl needs ${flags}-ca: without it clients present no certificates`,
    );
  }
  return CertificateFiles.open(paths, flags, minVersion, logger);
}
