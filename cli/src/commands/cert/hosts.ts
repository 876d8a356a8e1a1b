import { isIP } from "node:net";
import { domainToASCII } from "node:url";

/** The hosts for a certificate, and the inputs that are not valid hosts. */
export interface Hosts {
  readonly hosts: readonly string[];
  readonly others: readonly string[];
}

/**
 * Parses hosts from lists, endpoints, URLs or OpenSSL syntax. Without this, any text could end up in a
 * certificate, which would then fail host verification.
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
