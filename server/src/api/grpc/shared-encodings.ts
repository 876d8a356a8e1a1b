import { type Change, valueLength } from "../../state-machine/index.ts";

/**
 * Small events are encoded together if their sequence numbers are in the same block, so that a million of
 * them do not need a million buffers. A bit mask identifies the members, which limits the block's size.
 */
const BLOCK_CHANGES = 32;
const SMALL_EVENT_BYTES = 4_096;

/** The encoded items that the unsent responses of one service contain, by a name for their content. */
export type SharedEncodings = Map<string, Encoding>;

interface Encoding {
  readonly name: string;
  readonly buffer: Buffer;
  users: number;
}

/** One way to encode events. The encodings of two lists can be concatenated. */
export interface EventFormat {
  /** Distinguishes the formats of a service. */
  readonly name: string;
  readonly encode: (changes: readonly Change[], withPrevious: boolean) => Buffer;
}

/**
 * The encoded list of one response. It shares its buffers with the other responses that have the same items,
 * so that an event is encoded and kept once, however many clients receive it.
 *
 * Invariant: an encoding is kept exactly as long as a list that contains it has not been released.
 */
export class SharedList {
  readonly #shared: SharedEncodings;
  readonly #encodings: Encoding[] = [];
  #bytes = 0;

  constructor(shared: SharedEncodings) {
    this.#shared = shared;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The buffers remain valid after `release`. */
  buffers(): Buffer[] {
    return this.#encodings.map(({ buffer }) => buffer);
  }

  /** Appends an item. Equal names must mean equal encodings. */
  add(name: string, encode: () => Buffer): void {
    const encoding = this.#shared.get(name) ?? { name, buffer: encode(), users: 0 };
    if (encoding.users++ === 0) this.#shared.set(name, encoding);
    this.#encodings.push(encoding);
    this.#bytes += encoding.buffer.length;
  }

  addEvents(changes: readonly Change[], withPrevious: boolean, format: EventFormat): void {
    let [start, members] = [0, 0];
    for (const [at, change] of changes.entries()) {
      members |= 1 << (change.seq % BLOCK_CHANGES);
      const next = changes[at + 1];
      if (next !== undefined && areTogether(change, next, withPrevious)) continue;
      const name = `${format.name} ${withPrevious} ${change.revision} ${change.seq} ${members}`;
      this.add(name, () => format.encode(changes.slice(start, at + 1), withPrevious));
      [start, members] = [at + 1, 0];
    }
  }

  release(): void {
    for (const encoding of this.#encodings.splice(0))
      if (--encoding.users === 0) this.#shared.delete(encoding.name);
  }
}

function areTogether(change: Change, next: Change, withPrevious: boolean): boolean {
  return (
    Math.floor(change.seq / BLOCK_CHANGES) === Math.floor(next.seq / BLOCK_CHANGES) &&
    bytesOfChange(change, withPrevious) < SMALL_EVENT_BYTES &&
    bytesOfChange(next, withPrevious) < SMALL_EVENT_BYTES
  );
}

/** About how many bytes a change takes in a response. */
export function bytesOfChange({ key, entry, previous }: Change, withPrevious: boolean): number {
  return 2 * key.length + valueLength(entry) + (withPrevious ? valueLength(previous) : 0) + 64;
}
