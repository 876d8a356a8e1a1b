// The only parser of `host:port`.
import { isIP } from "node:net";

/** The parts of an address. An IPv6 host has no brackets. */
export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

export const PORT_MAX = 65_535;

const ADDRESS = /^(?:\[([\w.:%-]+)\]|([\w.:%-]+?))(?::(\d{1,5}))?$/;

/**
 * Splits `host` or `host:port`; undefined for anything else. An IPv6 address may have a zone, and may lack
 * its brackets, as in the addresses that gRPC reports.
 */
export function splitAddress(text: string): { readonly host: string; readonly port?: number } | undefined {
  const [, bracketed, plain, digits] = ADDRESS.exec(text) ?? [];
  const host = bracketed ?? plain;
  if (host === undefined) return undefined;
  if (plain?.includes(":") && isIP(plain) === 0) return isIP(text) === 0 ? undefined : { host: text };
  if (digits === undefined) return { host };
  return Number(digits) > PORT_MAX ? undefined : { host, port: Number(digits) };
}

/** Splits `host:port`; undefined for anything else. */
export function hostAndPort(text: string): HostAndPort | undefined {
  const { host, port } = splitAddress(text) ?? {};
  return host === undefined || port === undefined ? undefined : { host, port };
}

/** Returns the host of an address, or the whole text if it is not an address. */
export function hostOf(address: string): string {
  return splitAddress(address)?.host ?? address;
}

/** Returns the port of an address; NaN if it has none. */
export function portOf(address: string): number {
  return splitAddress(address)?.port ?? Number.NaN;
}

/** Whether a host stands for all interfaces. A node can listen on it, but nobody can dial it. */
export function isWildcardHost(host: string): boolean {
  return /^(?:0\.0\.0\.0|[0:]+)$/.test(host);
}

/** Formats `host:port`, with brackets around an IPv6 address. */
export function formatAddress({ host, port }: HostAndPort): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
