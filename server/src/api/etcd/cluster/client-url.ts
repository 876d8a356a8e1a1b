import { formatAddress, hostAndPort, hostOf, isWildcardHost } from "#common/address";
import { isLoopbackHost } from "#common/loopback";

/**
 * Returns a URL at which clients can reach a member, or undefined if there is none. A wildcard host is
 * replaced with a host from the member's other `addresses` (host:port), preferring the first one that other
 * machines can reach.
 */
export function dialableUrl(url: string, addresses: readonly string[]): string | undefined {
  const [scheme, address = ""] = url.split("://");
  const { host, port } = hostAndPort(address) ?? {};
  if (host === undefined || !port) return undefined;
  if (!isWildcardHost(host)) return url;
  const hosts = addresses.map(hostOf).filter((each) => each !== "" && !isWildcardHost(each));
  const chosen = hosts.find((each) => !isLoopbackHost(each)) ?? hosts[0];
  return chosen === undefined ? undefined : `${scheme}://${formatAddress({ host: chosen, port })}`;
}
