import type { SessionRequest } from "#proto";
import type { Network } from "../network/network.ts";

/** What the nodes have received from clients. */
export interface Traffic {
  /** Handshakes of clients and of their proxy. */
  readonly handshakes: number;
  /** Messages of all calls and streams. */
  readonly requests: number;
  readonly pings: number;
  /** Requests to open or resume a session. */
  readonly hellos: number;
}

/** Starts to count the clients' traffic, and returns a function that reads the counts so far. */
export function countTraffic(network: Network): () => Traffic {
  const { onRequest } = network;
  const handshakesBefore = network.handshakes.begun;
  const counts = { requests: 0, pings: 0, hellos: 0 };
  network.onRequest = (path, message, ...rest) => {
    onRequest(path, message, ...rest);
    if (path.includes("PeerService")) return;
    counts.requests += 1;
    if (path.endsWith("ClusterService/Ping")) counts.pings += 1;
    if (path.endsWith("SessionService/Connect") && (message as SessionRequest).hello) counts.hellos += 1;
  };
  return () => ({ handshakes: network.handshakes.begun - handshakesBefore, ...counts });
}
