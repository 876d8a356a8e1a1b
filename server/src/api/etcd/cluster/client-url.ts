const wildcard = /^(?:0\.0\.0\.0|\[[0:]+\])$/;
const loopback = /^(?:localhost|127\.[\d.]+|\[::1\])$/;

/**
 * Returns a URL at which clients can reach a member, or undefined if there is none. A wildcard host is
 * replaced with a host from the member's other `addresses` (host:port), preferring the first one that other
 * machines can reach.
 */
export function dialableUrl(url: string, addresses: readonly string[]): string | undefined {
  const [, scheme, host = "", port = "0"] = /^(\w+):\/\/(.+):(\d+)$/.exec(url) ?? [];
  if (port === "0") return undefined;
  if (!wildcard.test(host)) return url;
  const hosts = addresses
    .map((address) => address.replace(/:\d+$/, ""))
    .filter((each) => each !== "" && !wildcard.test(each));
  const chosen = hosts.find((each) => !loopback.test(each)) ?? hosts[0];
  return chosen === undefined ? undefined : `${scheme}://${chosen}:${port}`;
}
