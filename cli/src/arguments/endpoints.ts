import { CLIENT_PORT, parseEndpointLists } from "#common/endpoint-list";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";

/** Where `quorate dev` listens by default. */
export const defaultEndpoints: readonly string[] = ["127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"];

/** An option that takes endpoints, and their default port. */
interface EndpointOption {
  readonly name: string;
  readonly port: number;
}

const ownEndpoints: EndpointOption = { name: "endpoints", port: CLIENT_PORT };

/**
 * Parses lists of endpoints into `host:port` form.
 *
 * @throws CommandFailure (usage) if the list is empty or an endpoint is invalid.
 */
export function parseEndpoints(lists: readonly string[], { name, port } = ownEndpoints): string[] {
  const example = `127.0.0.1:${port}`;
  const endpoints = parseEndpointLists(
    lists,
    port,
    (problem) =>
      new CommandFailure(exitCode.usage, `--${name}: ${problem}; write host:port, for example ${example}`),
  );
  if (endpoints.length > 0) return endpoints;
  throw new CommandFailure(exitCode.usage, `--${name} is empty; specify an endpoint such as ${example}`);
}

/** Whether every endpoint is one of `known`. `localhost` and the loopback addresses count as one host. */
export function areAmong(endpoints: readonly string[], known: readonly string[]): boolean {
  const canonical = (endpoint: string): string =>
    endpoint.toLowerCase().replace(/^(?:localhost|\[::1\]):/, "127.0.0.1:");
  return endpoints.every((endpoint) => known.map(canonical).includes(canonical(endpoint)));
}
