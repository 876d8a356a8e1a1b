import { createSecureContext, TLSSocket } from "node:tls";
import { ChannelCredentials, type VerifyOptions } from "@grpc/grpc-js";
import type { CertificateFiles } from "./certificate-files.ts";
import type { Connections } from "./connections.ts";

type Connector = ReturnType<ChannelCredentials["_createSecureConnector"]>;

/** Channel credentials that use the current certificates for each new connection. */
export class DiallingCredentials extends ChannelCredentials {
  readonly #files: CertificateFiles;
  readonly #connections: Connections;
  readonly #verify: VerifyOptions;

  constructor(files: CertificateFiles, connections: Connections, verify: VerifyOptions) {
    super();
    this.#files = files;
    this.#connections = connections;
    this.#verify = verify;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(
    ...[target, options, callCredentials]: Parameters<ChannelCredentials["_createSecureConnector"]>
  ): Connector {
    const currentConnector = (): Connector =>
      ChannelCredentials.createFromSecureContext(
        createSecureContext(this.#files.current.context),
        this.#verify,
      )._createSecureConnector(target, options, callCredentials);
    const first = currentConnector();
    return {
      connect: async (socket) => {
        const made = await currentConnector().connect(socket);
        const problem =
          made.socket instanceof TLSSocket
            ? this.#connections.admit(made.socket, this.#files.current.revocations)
            : undefined;
        if (problem !== undefined) throw new Error(problem);
        return made;
      },
      waitForReady: () => first.waitForReady(),
      getCallCredentials: () => first.getCallCredentials(),
      destroy: () => first.destroy(),
    };
  }
}
