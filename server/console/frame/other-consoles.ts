import type { Member } from "../api/messages.ts";

/** The console of another node. */
export interface OtherConsole {
  readonly name: string;
  readonly address: string;
}

/**
 * Infers the other members' console URLs, assuming the same offset from the client port as on this node.
 * Empty if the page was not served directly, such as through a proxy.
 */
export function otherConsoles(
  members: readonly Pick<Member, "name" | "clientEndpoint">[],
  own: string | undefined,
  { protocol, port }: Pick<Location, "protocol" | "port">,
): readonly OtherConsole[] {
  const ownPort = partsOf(members.find(({ name }) => name === own)?.clientEndpoint)?.port;
  if (ownPort === undefined || port === "") return [];
  return members.flatMap(({ name, clientEndpoint }) => {
    const parts = name === own ? undefined : partsOf(clientEndpoint);
    if (parts === undefined) return [];
    const address = `${protocol}//${parts.host}:${parts.port + Number(port) - ownPort}/`;
    return URL.canParse(address) ? [{ name, address }] : [];
  });
}

function partsOf(endpoint = ""): { readonly host: string; readonly port: number } | undefined {
  const [, host, port] = /^(.+):(\d+)$/.exec(endpoint) ?? [];
  return host === undefined ? undefined : { host, port: Number(port) };
}
