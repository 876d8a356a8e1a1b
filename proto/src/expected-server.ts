import { isIP } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";

/** Settings for verifying the server's identity on a TLS connection. */
export interface ExpectedServer {
  readonly verify: {
    readonly checkServerIdentity: (host: string, certificate: PeerCertificate) => Error | undefined;
  };
  /** Options of the channel. */
  readonly options: Readonly<Record<string, string>>;
}

/** The SNI name used when connecting to an IP address, since RFC 6066 does not allow IP addresses in SNI. */
const unnamed = "quorate";

/** Returns TLS settings that require the server's certificate to match a host name or an IP address. */
export function expectedServer(expected: string): ExpectedServer {
  return {
    verify: { checkServerIdentity: (_, certificate) => checkServerIdentity(expected, certificate) },
    options: { "grpc.ssl_target_name_override": isIP(expected) === 0 ? expected : unnamed },
  };
}
