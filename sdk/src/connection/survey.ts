import { bounds } from "../bounds.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { onceAborted } from "../process/abort-listeners.js";
import { Deadline } from "../process/deadline.js";
import { Connection } from "./connection.js";
import type { Connections } from "./connections.js";
import { pingFailure } from "./ping.js";
import { traffic } from "./traffic.js";

/** Maximum pings of one measurement. The fastest counts, because load only ever adds to a round trip. */
const SAMPLES_MAX = 8;
/** Distance delays all pings alike, and load does not. So many must be within this factor of the fastest. */
const STEADY = { samples: 5, factor: 1.2 };

/**
 * Measures the node in use and, unless it is near, the remaining ones. Ends with `signal`. A node with a
 * known distance is not measured again, because a proxy may open a connection for each ping.
 */
export async function survey(connections: Connections, used: Connection, signal: AbortSignal): Promise<void> {
  const { pool } = connections;
  const { proximity } = pool;
  const visit = async (endpoint: string): Promise<void> => {
    const connection = connections.get(endpoint, traffic.background);
    if (!(connection instanceof Connection)) return;
    const forget = onceAborted(signal, () => connections.dropUnaccepted([connection]));
    if ((await connection.dialled) === undefined && (await measure(pool, connection, signal)))
      pool.succeeded(endpoint);
    else proximity.forget(endpoint);
    forget();
  };
  const isMeasured = proximity.wasSurveyed(used.endpoint) || (await measure(pool, used, signal));
  if (!isMeasured || proximity.isLocal(used.endpoint)) return;
  await Promise.all(pool.endpoints.filter((each) => !proximity.wasSurveyed(each)).map(visit));
  if (!signal.aborted) pool.notify("survey");
}

/** Resolves with whether the node's distance was established. */
async function measure(pool: EndpointPool, connection: Connection, signal: AbortSignal): Promise<boolean> {
  // A kept connection does not show that a node has recovered.
  const hasFailed = pool.hasFailed(connection.endpoint, performance.now());
  if (hasFailed && (await pingFailure(connection, pool, true, signal)) !== undefined) return false;
  const roundTripMs =
    connection.roundTripMs > bounds.nearMs ? connection.roundTripMs : await pingMs(pool, connection, signal);
  if (roundTripMs !== undefined) pool.proximity.surveyed(connection.endpoint, roundTripMs);
  return roundTripMs !== undefined;
}

async function pingMs(
  pool: EndpointPool,
  connection: Connection,
  signal: AbortSignal,
): Promise<number | undefined> {
  const samplesMs: number[] = [];
  while (samplesMs.length < SAMPLES_MAX) {
    const sentAtMs = performance.now();
    // As with a handshake, a busy client sees no near node as distant.
    const deadline = new Deadline(bounds.nearMs);
    const failure = await pingFailure(connection, pool, false, signal);
    deadline.cancel();
    if (failure !== undefined) return undefined;
    const ms = performance.now() - sentAtMs;
    if (!deadline.passed) return Math.min(ms, bounds.nearMs);
    samplesMs.push(ms);
  }
  const fastestMs = Math.min(...samplesMs);
  const steady = samplesMs.filter((ms) => ms <= STEADY.factor * fastestMs);
  if (steady.length >= STEADY.samples) return fastestMs;
  pool.proximity.inconclusive();
  return undefined;
}
