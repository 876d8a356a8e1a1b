import type { Connections } from "../connection/connections.ts";
import { FEW_REQUESTS } from "../connection/traffic.ts";
import { KeepAlives } from "../lease/keep-alives.ts";
import type { ClientOptions } from "../options/options.ts";
import type { OperationQueue } from "./operation-queue.ts";
import type { SessionStream } from "./session-stream.ts";

/** What {@link sessionRenewals} needs from its session. */
export interface RenewalsOptions extends Pick<ClientOptions, "backoff"> {
  readonly connections: Connections;
  readonly queue: Pick<OperationQueue, "size" | "lowestPending">;
  /** The session's secret. */
  readonly secret: string;
  /** Returns the current stream, or undefined while disconnected. */
  readonly stream: () => SessionStream | undefined;
}

/**
 * Renews leases for a session: on its stream while few operations are pending, and otherwise on another
 * connection, so that keepalives never queue behind operations.
 */
export function sessionRenewals({
  connections,
  backoff,
  queue,
  secret,
  stream,
}: RenewalsOptions): KeepAlives {
  return new KeepAlives(connections, backoff, secret, {
    isConnected: () => stream() !== undefined,
    send: (ids) => {
      const current = stream();
      const isIdle = queue.size <= FEW_REQUESTS && current?.carriesKeepAlives === true;
      return isIdle ? current.keepAlive(ids, queue.lowestPending) : undefined;
    },
  });
}
