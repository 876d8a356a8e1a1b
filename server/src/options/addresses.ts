import { formatAddress, type HostAndPort, hostAndPort } from "#common/address";
import { isMemberName } from "#common/member-name";
import { ConfigurationError } from "./configuration-error.ts";

/** A member as specified on the command line. */
export interface MemberAddress {
  readonly name: string;
  /** host:port at which this node dials the member's peer port. */
  readonly address: string;
}

/** Parses "host:port". To listen on port 0 takes a free one. */
export function parseListenAddress(text: string, flag: string, examplePort = 7400): HostAndPort {
  const address = hostAndPort(text);
  if (address !== undefined) return address;
  throw new ConfigurationError(
    `${flag} must be host:port, for example 127.0.0.1:${examplePort}; got "${text}"`,
  );
}

/** Parses the name of a host, without a port. */
export function parseHost(text: string, flag: string): string {
  const host = text.trim().toLowerCase();
  if (/^[\w.-]+$/.test(host)) return host;
  throw new ConfigurationError(`${flag} must be host names, for example quorate.example.com; got "${text}"`);
}

/** Formats an address as a gRPC target, with brackets around an IPv6 address. */
export function dialledAddress(text: string, flag: string): string {
  return formatAddress(parseListenAddress(text, flag));
}

/**
 * The part of an address that identifies a client. For IPv6 this is the /64 prefix, since most clients
 * control a whole /64 network.
 */
export function networkOf(address: string): string {
  if (!address.includes(":") || address.includes(".")) return address;
  const [before = [], after = []] = address.split("::").map((part) => part.split(":").filter(Boolean));
  const between = Array.from({ length: 8 - before.length - after.length }, () => "0");
  return [...before, ...between, ...after].slice(0, 4).join(":");
}

/** Parses "host:port,host:port". */
export function parseJoin(text: string): string[] {
  return text.split(",").map((part) => dialledAddress(part.trim(), "--join"));
}

/** Parses "n1=host:port,n2=host:port,n3=host:port". */
export function parseInitialCluster(text: string, flag = "--initial-cluster"): MemberAddress[] {
  const members: MemberAddress[] = [];
  for (const part of text.split(",")) {
    const [name, given, ...rest] = part.split("=").map((piece) => piece.trim());
    if (!name || !given || rest.length > 0 || !isMemberName(name)) {
      throw new ConfigurationError(`${flag} must be name=host:port,name=host:port,…; cannot read "${part}"`);
    }
    const address = dialledAddress(given, `${flag} ${name}`);
    if (members.some((member) => member.name === name)) {
      throw new ConfigurationError(`${flag} names "${name}" twice`);
    }
    const neighbour = members.find((member) => member.address === address);
    if (neighbour !== undefined) {
      throw new ConfigurationError(
        `${flag} gives ${neighbour.name} and ${name} the same address, ${address}`,
      );
    }
    members.push({ name, address });
  }
  return members;
}
