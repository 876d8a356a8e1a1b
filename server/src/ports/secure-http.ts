import type { RequestListener, Server, ServerOptions } from "node:http";
import { createServer } from "node:https";
import { TLSSocket } from "node:tls";
import { portBounds } from "./bounds.ts";
import type { CertificateFiles } from "./certificate-files.ts";
import { revokedCertificateOf } from "./revoked-peer.ts";

/**
 * The HTTP port with TLS. Clients such as health probes may connect without a certificate; `trusts` reports
 * whether a client presented a valid one.
 */
export class SecureHttp {
  readonly #files: CertificateFiles;
  /** The connections whose clients presented a certificate. */
  readonly #certified = new WeakSet<TLSSocket>();

  constructor(files: CertificateFiles) {
    this.#files = files;
  }

  createServer(options: ServerOptions, listener: RequestListener): Server {
    const files = this.#files;
    const server = createServer(
      {
        ...options,
        ...files.current.context,
        requestCert: files.requiresClientCertificate,
        rejectUnauthorized: false,
        handshakeTimeout: portBounds.tlsHandshakeMs,
      },
      listener,
    );
    server.on("secureConnection", (socket) => {
      if (socket.getPeerCertificate().raw !== undefined) this.#certified.add(socket);
    });
    files.follow(() => server.setSecureContext(files.current.context));
    return server;
  }

  /** Whether the client presented a valid certificate, or none is required. */
  trusts(socket: unknown): boolean {
    if (!this.#files.requiresClientCertificate) return true;
    if (!(socket instanceof TLSSocket) || !socket.authorized) return false;
    // The certificate of a closed connection may not be readable any more.
    if (!this.#certified.has(socket) || socket.destroyed) return false;
    return revokedCertificateOf(socket, this.#files.current.revocations) === undefined;
  }
}
