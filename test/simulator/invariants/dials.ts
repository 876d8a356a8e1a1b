import { hasSharedAddress, NAME_OF_ALL_NODES, SHARED_ADDRESSES } from "../network/paths.ts";
import type { ClientEvent } from "../observation.ts";
import { HANDSHAKE_MS } from "./progress.ts";
import { violated } from "./violation.ts";

/** What sdk/src/connection/README.md allows in one outage. These do not come from the code under test. */
const DIALS = { countMax: 8 + 2 * 20, windowMs: 2_000 };
const HANDSHAKES = { countMax: 20, windowMs: 20_000 };
/** The share of a time that a client with a fast clock waits at least. */
const FASTEST = 0.98;

/**
 * CLIENT: a client's dials are limited, and those that cost a handshake much more so. It ends a handshake
 * only after 20 s, or by closing. It has at most one pending at an endpoint known to be one member's.
 */
export function checkDials({
  dials,
  plan,
  trueMs: closedMs,
}: Extract<ClientEvent, { kind: "dialled" }>): void {
  // A client that knows both the members and an address of several has the limit for each of the two.
  const knowsBoth = plan?.followLeader && (plan.path === "name" || hasSharedAddress(plan.path));
  const handshakes = dials.filter(({ connectedMs }) => connectedMs !== undefined);
  for (const [what, made, { countMax, windowMs }] of [
    ["dials", dials, { ...DIALS, countMax: (knowsBoth ? 2 : 1) * DIALS.countMax }],
    ["handshakes", handshakes, HANDSHAKES],
  ] as const) {
    const first = made.findIndex(
      ({ atMs }, i) => (made[i + countMax]?.atMs ?? Number.POSITIVE_INFINITY) - atMs < FASTEST * windowMs,
    );
    if (first < 0) continue;
    const begun = made
      .slice(first, first + countMax + 1)
      .map(({ address, atMs }) => `${address} ${Math.round(atMs)}`);
    violated("CLIENT", `a client begins more than ${countMax} ${what} in ${windowMs} ms`, { plan, begun });
  }
  for (const dial of handshakes) {
    const { endpoint, atMs, connectedMs = atMs, settledMs = closedMs, isAbandoned } = dial;
    if (isAbandoned && settledMs < closedMs && settledMs - atMs < FASTEST * HANDSHAKE_MS)
      violated("CLIENT", "a client abandons a handshake", { plan, dial });
    if (endpoint === NAME_OF_ALL_NODES || SHARED_ADDRESSES.includes(endpoint)) continue;
    const second = handshakes.find(
      (other) =>
        other !== dial &&
        other.endpoint === endpoint &&
        other.knowsMembers &&
        connectedMs <= (other.connectedMs ?? 0) &&
        (other.connectedMs ?? 0) < settledMs,
    );
    if (second !== undefined)
      violated("CLIENT", "a client has two pending handshakes with one node", { plan, dial, second });
  }
}
