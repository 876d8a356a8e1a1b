import type { Client } from "@grpc/grpc-js";
import { bounds } from "../bounds.ts";
import {
  channelReady,
  closedError,
  type Handshake,
  openChannel,
  receivedBytes,
  silenceError,
} from "../endpoints/channel.ts";
import { type ChannelSecurity, plaintextRefusal } from "../endpoints/channel-security.ts";
import { resolveEndpoint } from "../endpoints/name-resolver.ts";
import { duration } from "../errors/duration.ts";
import { Unavailable } from "../errors/quorate-error.ts";
import { onAbort } from "../process/abort-listeners.ts";
import { elapsedMs } from "../process/elapsed.ts";
import type { AddressRanking } from "./address-ranking.ts";

/** A TCP handshake that has taken this long may include a retransmission, which comes after a second. */
const RETRANSMISSION_MS = 500;

/**
 * Opens the channel of one connection: looks the endpoint up, and connects to its best address. If that fails
 * at once, the next address follows, so there is never more than one socket.
 */
export class Dial implements Handshake {
  readonly startedAtMs = performance.now();
  /** Undefined until the endpoint has been looked up. */
  channel: Client | undefined;
  address = "";
  /** How many addresses have been tried. */
  sockets = 0;
  isAccepted = false;
  roundTripMs = 0;
  /** How long the node took for the handshake, apart from the round trips. */
  durationMs = 0;
  onDistant: (() => void) | undefined;
  /** Whether a node has worked on a handshake that then failed. */
  hasCost = false;
  /** Resolves when the dial has ended, with its error if it failed. */
  readonly ended: Promise<Unavailable | undefined>;
  readonly #endpoint: string;

  /** Whoever aborts `closed` also closes `channel`. */
  constructor(endpoint: string, ranking: AddressRanking, security: ChannelSecurity, closed: AbortSignal) {
    this.#endpoint = endpoint;
    this.ended = new Promise((resolve) => {
      if (!security.allowsConnection(endpoint)) {
        resolve(new Unavailable(plaintextRefusal([endpoint])));
        return;
      }
      const cancel = resolveEndpoint(endpoint, (found) => {
        if ("message" in found) resolve(new Unavailable(`${endpoint}: unknown host`, { cause: found }));
        else resolve(this.#connect(found, ranking, security, closed));
      });
      onAbort(closed, () => {
        cancel();
        // Once there is a channel, `#connect` supplies the result. An error's stack trace is expensive.
        if (this.channel === undefined) resolve(closedError(endpoint));
      });
    });
  }

  /** The error for a dial, or a request on its channel, that has had no response for `afterMs`. */
  silenceError(afterMs: number): Unavailable {
    if (this.channel !== undefined) return silenceError(this.channel, this.#endpoint, afterMs);
    return new Unavailable(`${this.#endpoint}: no response from DNS within ${duration(afterMs)}`);
  }

  async #connect(
    addresses: readonly string[],
    ranking: AddressRanking,
    security: ChannelSecurity,
    closed: AbortSignal,
  ): Promise<Unavailable | undefined> {
    const resolvedAtMs = performance.now();
    let reported: Unavailable | undefined;
    for (const address of ranking.ranked(addresses)) {
      this.channel?.close();
      ranking.dialled(address);
      this.address = address;
      this.sockets += 1;
      this.isAccepted = false;
      this.channel = openChannel(this.#endpoint, address, security.settings(this.#endpoint), this);
      const openedAtMs = performance.now();
      const error = await channelReady(this.channel, this.#endpoint, bounds.handshakeTimeoutMs);
      if (error === undefined) {
        // The rest of the dial takes a round trip too, so it shows the real distance.
        if (this.roundTripMs >= RETRANSMISSION_MS)
          this.roundTripMs = Math.min(this.roundTripMs, elapsedMs(openedAtMs) - this.roundTripMs);
        this.durationMs = Math.max(0, elapsedMs(openedAtMs) - 3 * this.roundTripMs);
        return undefined;
      }
      // The error of an address that has accepted says more than a refusal.
      if (reported === undefined || this.isAccepted) reported = error;
      this.hasCost = receivedBytes(this.channel) > 0;
      // After a slow failure, the search has already dialled the next address.
      if (closed.aborted || this.hasCost || elapsedMs(resolvedAtMs) >= bounds.redialMs) break;
    }
    return reported ?? new Unavailable(`${this.#endpoint}: unknown host`);
  }
}
