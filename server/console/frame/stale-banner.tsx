import type { Me, Member, Status } from "../api/messages.js";
import { call, NO_RESPONSE } from "../api/request.js";
import { useLoaded } from "../parts/use-loaded.js";
import { otherConsoles } from "./other-consoles.js";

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
  if (problem === undefined && isLed) return null;
  const consoles = otherConsoles(others.value?.members ?? [], me.node, location);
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
      {consoles.length > 0 && " Try another node: "}
      {consoles.map(({ name, address }, at) => (
        <span key={name}>
          {at > 0 && ", "}
          <a href={`${address}${location.hash}`}>{name}</a>
        </span>
      ))}
    </p>
  );
}
