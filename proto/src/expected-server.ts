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

/** Extracts the host from `host:port`, removing the brackets around an IPv6 address. */
export function hostOf(address: string): string {
  return address.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
}

/**
 * Returns TLS settings that require the server's certificate to match `name`, a host name or IP address that
 * defaults to the host of `address`.
 */
export function expectedServer(address: string, name?: string): ExpectedServer {
  const expected = name ?? hostOf(address);
  return {
    verify: { checkServerIdentity: (_, certificate) => checkServerIdentity(expected, certificate) },
    options: { "grpc.ssl_target_name_override": isIP(expected) === 0 ? expected : unnamed },
  };
}
