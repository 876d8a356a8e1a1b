import { isIP } from "node:net";
import { formatAddress, splitAddress } from "./address.ts";

/** The default port for clients. */
export const CLIENT_PORT = 7400;

/**
 * Parses lists of endpoints, separated by commas or semicolons, into `host:port` form. Keeps their order and
 * drops duplicates. The port is optional; `http://host:port/`, `https://host:port` and `dns:///host` are
 * accepted too. Throws the result of `invalid`, which gets a problem that starts with the quoted endpoint.
 */
export function parseEndpointLists(
  lists: readonly string[],
  defaultPort: number,
  invalid: (problem: string) => Error,
): string[] {
  const parts = lists.flatMap((list) => list.split(/[,;]/)).map((part) => part.trim());
  const endpoints = parts
    .filter((given) => given !== "")
    .map((given) => {
      const address = given.replace(/^(?:https?:\/\/|dns:(?!\d+$)\/*)/i, "").replace(/\/$/, "");
      const { host, port } = splitAddress(address) ?? {};
      if (host === undefined || port === 0) throw invalid(`"${given}" is not an endpoint`);
      const endpoint = formatAddress({ host, port: port ?? defaultPort });
      if (port !== undefined && isIP(address) !== 0)
        throw invalid(`"${given}" can mean ${endpoint} or [${address}]:${defaultPort}`);
      return endpoint;
    });
  return [...new Set(endpoints)];
}

/** Whether any endpoint requires TLS, as `https://host:port` does. */
export function requiresTls(list: string): boolean {
  return /(?:^|[,;\s])https:\/\//i.test(list);
}
