import type { Me, Member, Status } from "../api/messages.ts";
import { call, NO_RESPONSE } from "../api/request.ts";
import { useLoaded } from "../parts/use-loaded.ts";
import { otherConsoles } from "./other-consoles.ts";

/** The interval between checks of the node's health, in milliseconds. */
const POLL_MS = 3_000;
/** The interval between polls of the member list, in milliseconds. */
const MEMBERS_MS = 15_000;

/** A banner that warns of stale data when the node does not respond or there is no leader. */
export function StaleBanner({ me }: { readonly me: Me }) {
  const { value, problem } = useLoaded(() => call<Status>("Cluster/status"), [], POLL_MS);
  // Keep the last known list when the node becomes unreachable.
  const others = useLoaded(
    () => call<{ readonly members?: readonly Member[] }>("Cluster/members"),
    [],
    MEMBERS_MS,
  );
  const isLed = value === undefined || ((value.leaderId ?? "0") !== "0" && value.unheard !== true);
  const hasNoLeader = problem === undefined && !isLed;
  const survey = useLoaded(
    async () => (hasNoLeader ? await call<{ readonly nodes: readonly Member[] }>("survey") : undefined),
    [hasNoLeader],
    hasNoLeader ? MEMBERS_MS : undefined,
  );
  if (problem === undefined && isLed) return null;
  const all = otherConsoles(others.value?.members ?? [], me.node, location);
  const reached = all.filter((other) =>
    survey.value?.nodes.some(({ name, status }) => name === other.name && status),
  );
  // The browser may reach a node that this one cannot.
  const consoles = reached.length > 0 || (hasNoLeader && survey.value === undefined) ? reached : all;
  const advice =
    reached.length > 0 || !hasNoLeader
      ? " Try another node: "
      : " It reaches no other node. If one is running, try its console: ";
  return (
    <p class="banner wrong" role="status">
      {problem === undefined ? (
        <>
          <strong>This node has no leader.</strong> Keys are read from its local copy and may be stale.
          Changes fail until it reaches a majority of the voters.
        </>
      ) : (
        <>
          <strong>This node is not responding{problem === NO_RESPONSE ? "" : `: ${problem}`}.</strong> The
          data on this page may be stale. The page reconnects automatically.
        </>
      )}
      {consoles.length > 0 && advice}
      {consoles.map(({ name, address }, at) => (
        <span key={name}>
          {at > 0 && ", "}
          <a href={`${address}${location.hash}`}>{name}</a>
        </span>
      ))}
    </p>
  );
}
