import type { WatchReply, WatchRequest } from "@quorate/proto";
import type { Connection } from "../connection/connection.js";
import { ConnectionHealth } from "../connection/connection-health.js";
import type { Connections } from "../connection/connections.js";

/**
 * Milliseconds within which a watch without heartbeats gets a progress notification. Nodes send one every 5
 * s, and can take over a second more for the first. The rest allows for a busy node.
 */
const PROGRESS_MS = 6_500;

/**
 * Derives the health of a watch stream from its requests and replies.
 *
 * If somebody waits for events, the node's heartbeats are the evidence. Lock holders request none, and rely
 * on progress notifications: a node sends those only shortly after a successful linearizable read.
 */
export class WatchHealth extends ConnectionHealth {
  /** The IDs of all watches, and of those for which the node owes heartbeats. */
  readonly #ids: { readonly all: Set<bigint>; readonly awaited: Set<bigint>; hasHeartbeats: boolean };
  /** The latest awaited ID, until the node is known to have received its request. */
  #unconfirmed: bigint | undefined;

  constructor(connection: Connection, connections: Connections, onChange: () => void) {
    const ids = { all: new Set<bigint>(), awaited: new Set<bigint>(), hasHeartbeats: true };
    super(connection, connections, {
      isWaiting: () => ids.all.size > 0,
      needsQuorum: () => ids.awaited.size > 0,
      bytesBeforePing: () => (ids.hasHeartbeats || ids.awaited.size === 0 ? undefined : 0),
      onChange,
    });
    this.#ids = ids;
  }

  sent(request: WatchRequest["request"]): void {
    if (request.case !== "create") return;
    const { watchId, heartbeats } = request.value;
    this.#ids.all.add(watchId);
    this.expectResponse(heartbeats ? undefined : PROGRESS_MS);
    if (!heartbeats) return;
    this.#unconfirmed = watchId;
    this.#ids.awaited.add(watchId);
    this.shortenIfSuspect();
  }

  received({ watchId, reply }: WatchReply): void {
    const { all, awaited } = this.#ids;
    if (reply.case === "heartbeat") {
      if (reply.value.hasRequests) this.#unconfirmed = undefined;
      this.heartbeat(reply.value, this.#unconfirmed === undefined);
      return;
    }
    if (watchId === this.#unconfirmed) this.#unconfirmed = undefined;
    if (reply.case === "created" && awaited.has(watchId))
      this.#ids.hasHeartbeats = reply.value.heartbeats === true;
    if (reply.case === "turn" || reply.case === "ended") awaited.delete(watchId);
    if (reply.case === "ended") all.delete(watchId);
    const isBackground = reply.case === "progress" || reply.case === "ended";
    if (reply.case === "ended") this.responded({ nextMs: PROGRESS_MS, isBackground });
    else if (awaited.size === 0) this.markServing({ nextMs: PROGRESS_MS, isBackground });
    // An event does not postpone the next heartbeat, or all its watchers would notice a later fault together.
    else if (!isBackground) this.markServing({ nextMs: this.#ids.hasHeartbeats ? 0 : undefined });
  }
}
