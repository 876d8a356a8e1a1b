/** The offset from a node's client port to its HTTP port, by default and in `quorate dev`. */
const HTTP_PORT_OFFSET = 2;

/** Derives a node's default console address from its client endpoint. */
export function consoleAddress(endpoint: string): string {
  const at = endpoint.lastIndexOf(":");
  return `http://${endpoint.slice(0, at)}:${Number(endpoint.slice(at + 1)) + HTTP_PORT_OFFSET}/`;
}
