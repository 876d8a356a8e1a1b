import type { Metadata } from "@grpc/grpc-js";
import type { World } from "../world/world.ts";
import { CLONE_PREFIX } from "./names.ts";
import type { Network } from "./network.ts";

/** Delay before a message is replayed, so that it arrives in the same term or a few terms later. */
const REPLAY_MIN_MS = 100;
const REPLAY_MAX_MS = 5_000;
/** Maximum number of messages awaiting replay from one host to another. Only the newest are kept. */
const WAITING_MAX = 16;

/** Delivers a message over one particular stream, if that stream is still open. */
export type Carry = (message: unknown) => void;

interface Pair {
  /**
   * Delivers over the newest stream, since the original connection may be closed by the time of the replay.
   */
  present: Carry;
  waiting: number;
}

/** Delivers old Raft messages again, in a later term and over a newer connection. */
export class Replays {
  readonly #world: World;
  readonly #network: Network;
  readonly #pairs = new Map<string, Pair>();
  count = 0;

  constructor(world: World, network: Network) {
    this.#world = world;
    this.#network = network;
  }

  /**
   * Records a message between two hosts for a possible replay. `handshake` is the metadata of the stream that it
   * was sent on, and `carry` delivers on that stream.
   */
  sent(from: string, to: string, handshake: Metadata, message: unknown, carry: Carry): void {
    const { random } = this.#network;
    const { replayRate } = this.#network.messageFaults;
    // Successive copies of a cluster reuse host names and terms, but no stream leads from one to the next.
    if (replayRate === 0 || to.startsWith(CLONE_PREFIX)) return;
    // A replacement has the host of the former member. No network could attribute that member's messages to it.
    const members = `${handshake.get("quorate-from")} ${handshake.get("quorate-to")}`;
    const pair = this.#pairOf(`${from} ${to} ${members}`, carry);
    if (pair.waiting >= WAITING_MAX || !random.chance(replayRate)) return;
    pair.waiting++;
    this.#world.after(random.between(REPLAY_MIN_MS, REPLAY_MAX_MS), undefined, "replay", () => {
      pair.waiting--;
      // Everything was healed in the meantime.
      if (this.#network.messageFaults.replayRate === 0) return;
      this.count++;
      pair.present(message);
    });
  }

  #pairOf(key: string, carry: Carry): Pair {
    const known = this.#pairs.get(key);
    if (known !== undefined) {
      known.present = carry;
      return known;
    }
    const pair: Pair = { present: carry, waiting: 0 };
    this.#pairs.set(key, pair);
    return pair;
  }
}
