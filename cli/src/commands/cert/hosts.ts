import { isIP, isIPv6, SocketAddress } from "node:net";
import { domainToASCII } from "node:url";
import { splitAddress } from "#common/address";
import type { Terminal } from "../../terminal.ts";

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

/** Parses the values of a flag, and warns about those that are not hosts. */
export function hostsOfFlag(
  flag: string,
  given: readonly string[] | undefined,
  terminal: Terminal,
): readonly string[] {
  const { hosts, others } = readHosts(given ?? []);
  for (const word of others) {
    terminal.error(`quorate: --${flag}: "${word}" is neither a host name nor an IP address, and is ignored`);
  }
  return hosts;
}

/** Whether the list has this host, in any spelling. */
export function hasHost(hosts: readonly string[], host: string): boolean {
  return hosts.some((each) => canonical(each) === canonical(host));
}

/** Returns each host once, in its first spelling, except for those in `excluded`. */
export function distinctHosts(hosts: readonly string[], excluded: readonly string[] = []): string[] {
  return hosts.filter((host, at) => !hasHost([...excluded, ...hosts.slice(0, at)], host));
}

function canonical(host: string): string {
  return isIPv6(host) ? new SocketAddress({ address: host, family: "ipv6" }).address : host.toLowerCase();
}

function hostOf(word: string): string | undefined {
  const address = word.replace(/^(?:[a-z]+:\/\/|(?:DNS|IP):(?!\d+$))/i, "").replace(/\/$/, "");
  if (isIP(address) !== 0) return address;
  // A certificate can also have wildcards and international names, which an address cannot.
  const host = splitAddress(address)?.host ?? address.replace(/:\d+$/, "");
  if (isIP(host) !== 0) return host;
  const name = /^[ -~]*$/.test(host) ? host : domainToASCII(host);
  const isMistypedAddress = /^\d+(?:\.\d+)+$/.test(name);
  return /^[\w*-]+(?:\.[\w-]+)*\.?$/.test(name) && !isMistypedAddress ? name : undefined;
}
