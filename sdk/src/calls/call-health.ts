import type { Connection } from "../connection/connection.ts";
import { ConnectionHealth } from "../connection/connection-health.ts";
import type { Connections } from "../connection/connections.ts";
import { mostUrgent, type Waiter } from "../endpoints/waits.ts";
import type { QuorateError } from "../errors/quorate-error.ts";

type FailureListener = (failure: QuorateError) => void;

interface CallInFlight {
  /** The size of its request. */
  readonly bytes: number;
  readonly waiter: () => Waiter;
}

/** The health of a connection that unary calls share. */
export interface CallHealth {
  readonly health: ConnectionHealth;
  /** For each call in flight, a listener for the connection's failure. */
  readonly calls: Map<FailureListener, CallInFlight>;
  /** Those of the calls that need a quorum. */
  readonly quorumCalls: Set<FailureListener>;
  /**
   * When a call last timed out or was aborted. The check continues, or short timeouts would keep a dead
   * connection in use.
   */
  gaveUpAtMs: number;
}

const known = new WeakMap<Connection, CallHealth>();

/** Returns the connection's health. After a failover, its calls continue, and later ones are judged anew. */
export function callHealthOf(connection: Connection, connections: Connections): CallHealth {
  const found = known.get(connection);
  if (found !== undefined) return found;
  const calls = new Map<FailureListener, CallInFlight>();
  const quorumCalls = new Set<FailureListener>();
  const health = new ConnectionHealth(connection, connections, {
    isWaiting: (): boolean => calls.size > 0 || (connection.respondedAtMs ?? 0) < created.gaveUpAtMs,
    needsQuorum: () => quorumCalls.size > 0,
    bytesBeforePing: () => [...calls.values()].reduce((max, { bytes }) => Math.max(max, bytes), 0),
    waiter: () => mostUrgent(calls.values().map(({ waiter }) => waiter())),
    onChange: () => {
      const { failure } = health;
      health.stop();
      known.delete(connection);
      if (failure !== undefined) for (const notify of [...calls.keys()]) notify(failure);
    },
  });
  const created = { health, calls, quorumCalls, gaveUpAtMs: 0 };
  known.set(connection, created);
  return created;
}
