import type { Me, Member, Status } from "../api/messages.js";
import { ask, SILENCE } from "../api/request.js";
import { useLoaded } from "../parts/use-loaded.js";
import { otherConsoles } from "./other-consoles.js";

/** Milliseconds between looks at whether the node still serves. */
const LOOK_MS = 3_000;
/** Milliseconds between looks at who else is there. */
const MEMBERS_MS = 15_000;

/** Says when what the page shows may be old: the node is silent, or nobody leads. */
export function Pulse({ me }: { readonly me: Me }) {
  const { value, problem } = useLoaded(() => ask<Status>("Cluster/status"), [], LOOK_MS);
  // What was known stays when the node is gone.
  const others = useLoaded(
    () => ask<{ readonly members?: readonly Member[] }>("Cluster/members"),
    [],
    MEMBERS_MS,
  );
  const isLed = value === undefined || (value.leaderId ?? "0") !== "0";
  if (problem === undefined && isLed) return null;
  const consoles = otherConsoles(others.value?.members ?? [], me.node, location);
  return (
    <p class="banner wrong" role="status">
      {problem === undefined ? (
        <>
          <strong>This node knows no leader.</strong> Keys cannot be read or changed here until a majority of
          the voters reach each other.
        </>
      ) : (
        <>
          <strong>This node does not answer{problem === SILENCE ? "" : `: ${problem}`}.</strong> What you see
          may be old; the page goes on by itself when the node is back.
        </>
      )}
      {consoles.length > 0 && " Try another one: "}
      {consoles.map(({ name, address }, at) => (
        <span key={name}>
          {at > 0 && ", "}
          <a href={`${address}${location.hash}`}>{name}</a>
        </span>
      ))}
    </p>
  );
}
