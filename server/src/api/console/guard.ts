import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import { splitAddress } from "#common/address";
import { isLoopbackHost } from "#common/loopback";
import { RequestError } from "../../operations/errors.ts";

/** The settings that determine whether the console accepts a request. */
export interface GuardSettings {
  /** Whether authentication is enabled. */
  readonly isSecured: () => boolean;
  /** Whether the client port requires client certificates but the HTTP port does not. */
  readonly clientsNeedCertificates: boolean;
  /** Whether the client port is reachable only from this machine. */
  readonly clientsAreLocal: boolean;
  /** Host names that browsers may use, in addition to IP addresses and names without a domain. */
  readonly hosts: ReadonlySet<string>;
}

/**
 * The header that the page sends with each request. A cross-origin page cannot send it, because its CORS
 * preflight is rejected.
 */
export const PAGE_HEADER = "x-quorate-console";

/**
 * Rejects cross-site requests. With authentication enabled, access depends on the cookie, which browsers send
 * only with same-site requests. With it disabled, any client that reaches the port has full access, so host
 * names are checked against DNS rebinding.
 *
 * @throws RequestError
 */
export function admit({ headers, socket }: IncomingMessage, settings: GuardSettings): void {
  const site = headers["sec-fetch-site"];
  if (headers[PAGE_HEADER] === undefined || (site !== undefined && site !== "same-origin")) {
    throw new RequestError(
      "PERMISSION_DENIED",
      `the console's API accepts only same-origin requests with the header ${PAGE_HEADER}: 1`,
    );
  }
  if (settings.isSecured()) return;
  if (settings.clientsNeedCertificates) {
    throw new RequestError(
      "PERMISSION_DENIED",
      "this cluster requires client certificates: start the node with --http-tls-ca, or run `quorate auth enable` and sign in",
    );
  }
  if (settings.clientsAreLocal && !isLoopbackHost(socket.remoteAddress ?? "")) {
    throw new RequestError(
      "PERMISSION_DENIED",
      "this node accepts only local clients: see --client-listen, or run `quorate auth enable` and sign in",
    );
  }
  const host = hostOf(headers.host ?? "");
  // Over TLS, the browser has already verified the host name against the certificate.
  if ("encrypted" in socket || isSafeFromRebinding(host) || settings.hosts.has(host)) return;
  throw new RequestError(
    "PERMISSION_DENIED",
    `while authentication is off, the console accepts only known host names: start the node with --console-hosts ${host}, or run \`quorate auth enable\``,
  );
}

/** Returns the host part of "host:port", in lower case and without brackets. */
export function hostOf(address: string): string {
  return (splitAddress(address)?.host ?? "").toLowerCase().replace(/\.$/, "");
}

/** Whether the host is safe from DNS rebinding: an IP address, or a name without a domain. */
function isSafeFromRebinding(host: string): boolean {
  return isIP(host) !== 0 || /^(?:[\w-]+|.+\.localhost)$/.test(host);
}
