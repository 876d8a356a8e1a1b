import { isIP } from "node:net";
import { domainToASCII } from "node:url";

/** The hosts for a certificate, and the words that name none. */
export interface Hosts {
  readonly hosts: readonly string[];
  readonly others: readonly string[];
}

/**
 * Reads hosts as people have them at hand: in lists, as endpoints or URLs, or as OpenSSL writes them. A
 * certificate would take any text, and then fit no connection.
 */
export function readHosts(given: readonly string[]): Hosts {
  const words = given.flatMap((list) => list.split(/[\s,;]+/)).filter((word) => word !== "");
  return {
    hosts: words.flatMap((word) => hostOf(word) ?? []),
    others: words.filter((word) => hostOf(word) === undefined),
  };
}

function hostOf(word: string): string | undefined {
  const address = word.replace(/^(?:[a-z]+:\/\/|(?:DNS|IP):(?!\d+$))/i, "").replace(/\/$/, "");
  if (isIP(address) !== 0) return address;
  const host = address.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
  if (isIP(host) !== 0) return host;
  const name = /^[ -~]*$/.test(host) ? host : domainToASCII(host);
  const isMistypedAddress = /^\d+(?:\.\d+)+$/.test(name);
  return /^[\w*-]+(?:\.[\w-]+)*\.?$/.test(name) && !isMistypedAddress ? name : undefined;
}
