import type { TLSSocket } from "node:tls";
import type { Logger } from "pino";
import type { RevocationLists } from "./revocation-lists.ts";
import { revokedCertificateOf } from "./revoked-peer.ts";

/** Maximum number of revoked serial numbers remembered to suppress duplicate warnings. */
const LOGGED_SERIALS_MAX = 1_000;
/** Connections checked per event-loop iteration: about 20 ms if their certificates have not been read yet. */
const RECHECKED_MAX = 128;

/** The incoming and outgoing connections of a port. They are ended when their certificates are revoked. */
export class Connections {
  readonly #open = new Set<TLSSocket>();
  /** Serial numbers logged since the lists changed: a rejected client may try again many times. */
  readonly #loggedSerials = new Set<string>();
  readonly #logger: Logger;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * Starts tracking a connection. If the remote certificate is revoked, closes the connection instead and
   * returns the reason.
   */
  admit(socket: TLSSocket, revocations: RevocationLists): string | undefined {
    const problem = this.#endRevoked(socket, revocations);
    if (problem !== undefined) return problem;
    this.#open.add(socket);
    socket.once("close", () => this.#open.delete(socket));
    return undefined;
  }

  /** Closes the connections whose certificates are now revoked. */
  recheck(revocations: RevocationLists): void {
    this.#loggedSerials.clear();
    const sockets = [...this.#open];
    const step = (): void => {
      for (const socket of sockets.splice(-RECHECKED_MAX))
        if (!socket.destroyed) this.#endRevoked(socket, revocations);
      if (sockets.length > 0) setImmediate(step);
    };
    step();
  }

  #endRevoked(socket: TLSSocket, revocations: RevocationLists): string | undefined {
    const certificate = revokedCertificateOf(socket, revocations);
    if (certificate === undefined) return undefined;
    const { serialNumber: serial } = certificate;
    const subject = certificate.subject.replaceAll("\n", ", ");
    const address = `${socket.remoteAddress}:${socket.remotePort}`;
    const level = this.#loggedSerials.has(serial) ? "debug" : "warn";
    if (this.#loggedSerials.size < LOGGED_SERIALS_MAX) this.#loggedSerials.add(serial);
    this.#logger[level](
      { subject, serial, address },
      "closed a connection because its certificate is revoked",
    );
    socket.destroy();
    return `the certificate of ${subject} with serial number ${serial} is revoked`;
  }
}
