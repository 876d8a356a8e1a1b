import type { ClientInfo as ClientInfoMessage } from "#proto";
import type { ClientInfo } from "../state-machine/index.ts";

/** Encodes the `client` field of a message. */
export function clientToMessage(client: ClientInfo | undefined): { readonly client?: ClientInfoMessage } {
  return client === undefined ? {} : { client: { $typeName: "quorate.v1.ClientInfo", ...client } };
}

/** Decodes the `client` field of a grant or lease. */
export function clientFromMessage(message: ClientInfoMessage | undefined): { readonly client?: ClientInfo } {
  if (message === undefined) return {};
  const { host, pid, application } = message;
  return { client: { host, pid, application } };
}
