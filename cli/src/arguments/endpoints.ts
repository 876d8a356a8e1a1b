import { CommandFailure } from "../errors/command-failure.js";
import { exitCode } from "../errors/exit-code.js";

/** Where `quorate dev` listens by default. */
export const defaultEndpoints: readonly string[] = ["127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"];

/** An option that takes endpoints, and their default port. */
interface EndpointOption {
  readonly name: string;
  readonly port: number;
}

const ownEndpoints: EndpointOption = { name: "endpoints", port: 7400 };

/**
 * Parses comma-separated endpoints into `host:port` form, keeping their order and dropping duplicates. The
 * port is optional; `http://host:port/`, `https://host:port`, `dns:///host` and a bare IPv6 address are
 * accepted too.
 *
 * @throws CommandFailure (usage) if the list is empty or an endpoint is invalid.
 */
export function parseEndpoints(lists: readonly string[], option = ownEndpoints): string[] {
  const given = lists.flatMap((list) => list.split(/[,;]/)).map((endpoint) => endpoint.trim());
  const named = given.filter((endpoint) => endpoint !== "").map((endpoint) => endpointOf(endpoint, option));
  if (named.length === 0) {
    throw new CommandFailure(
      exitCode.usage,
      `--${option.name} is empty; specify an endpoint such as 127.0.0.1:${option.port}`,
    );
  }
  return [...new Set(named)];
}

/** Whether any endpoint requires TLS, as `https://host:port` does. */
export function requiresTls(lists: string): boolean {
  return /(?:^|[,;\s])https:/i.test(lists);
}

function endpointOf(given: string, option: EndpointOption): string {
  const invalid = (why: string): CommandFailure =>
    new CommandFailure(
      exitCode.usage,
      `--${option.name}: "${given}" ${why}; write host:port, for example 127.0.0.1:${option.port}`,
    );
  const address = given.replace(/^(?:https?:\/\/|dns:\/*)/i, "").replace(/\/$/, "");
  // More than one colon outside brackets is an IPv6 address without a port.
  const bare = /^[\da-f]*:[\da-f]*:[\da-f:.]*$/i.test(address) ? `[${address}]` : address;
  const [, host, port] = /^(\[[\da-f:.%]+\]|[\w.-]+)(?::(\d{1,5}))?$/i.exec(bare) ?? [];
  if (host === undefined) throw invalid("is not an endpoint");
  const number = port === undefined ? option.port : Number(port);
  if (number < 1 || number > 65_535) throw invalid(`needs a port from 1 to 65535`);
  return `${host}:${number}`;
}

/** Whether every endpoint is one of `known`. `localhost` and the loopback addresses count as one host. */
export function areAmong(endpoints: readonly string[], known: readonly string[]): boolean {
  const canonical = (endpoint: string): string =>
    endpoint.toLowerCase().replace(/^(?:localhost|\[::1\]):/, "127.0.0.1:");
  return endpoints.every((endpoint) => known.map(canonical).includes(canonical(endpoint)));
}
