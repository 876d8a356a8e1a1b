import type { Member, Quorate } from "#sdk";
import { isStatus, whyUnreachable } from "./cluster-view.ts";
import { fetchStatuses } from "./node-statuses.ts";

/** A member, with an endpoint at which it has responded or the reason why it has not. */
export type ReachedMember = { readonly name: string } & (
  | { readonly endpoint: string }
  | { readonly problem: string }
);

/** Finds each member among the advertised and the `configured` endpoints. It need not be at its own. */
export async function reachMembers(
  client: Quorate,
  members: readonly Member[],
  configured: readonly string[],
): Promise<ReachedMember[]> {
  const advertised = members.map(({ clientEndpoint }) => clientEndpoint).filter((each) => each !== "");
  const responses = await fetchStatuses(client, [...new Set([...advertised, ...configured])]);
  return members.map(({ name, clientEndpoint }) => {
    const [endpoint] =
      [...responses].find(([, response]) => isStatus(response) && response.name === name) ?? [];
    return endpoint === undefined
      ? { name, problem: whyUnreachable(responses.get(clientEndpoint)) }
      : { name, endpoint };
  });
}
