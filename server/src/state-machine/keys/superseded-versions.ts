/** Number of versions per block, small enough that copying a block takes a fraction of a millisecond. */
const BLOCK_VERSIONS = 4_096;

/** A block of superseded versions, stored as parallel arrays. */
class Block {
  readonly revisions: number[] = [];
  readonly records: number[] = [];
  readonly bytes: number[] = [];
}

/**
 * A queue of versions in the order in which they were superseded. Compaction pops from the front, so it
 * visits only the versions that it removes. The queue is split into blocks, because a single array with
 * millions of items would be copied whenever it grew.
 */
export class SupersededVersions {
  // Invariant: all blocks but the last are full; items of the first one before #head were taken.
  #blocks: Block[] = [new Block()];
  #head = 0;
  /** Size in bytes of the most recently dequeued version. */
  takenBytes = 0;
  /** The number of queued versions. */
  size = 0;

  /**
   * Queues a superseded version of the key with the record ID `record`. `bytes` is the version's size, and
   * `revision` is when it was superseded. A key's versions must be queued oldest first.
   */
  push(revision: number, record: number, bytes: number): void {
    let block = this.#blocks[this.#blocks.length - 1];
    if (block === undefined || block.records.length === BLOCK_VERSIONS) {
      block = new Block();
      this.#blocks.push(block);
    }
    block.revisions.push(revision);
    block.records.push(record);
    block.bytes.push(bytes);
    this.size += 1;
  }

  /** The revision that superseded the version at this position of the queue; undefined past its end. */
  revisionAt(position: number): number | undefined {
    const at = this.#head + position;
    return this.#blocks[Math.floor(at / BLOCK_VERSIONS)]?.revisions[at % BLOCK_VERSIONS];
  }

  /** Removes the oldest version if it was superseded before `revision`, and returns its record ID. */
  takeBelow(revision: number): number | undefined {
    const block = this.#blocks[0];
    const at = block?.revisions[this.#head];
    if (block === undefined || at === undefined || at >= revision) return undefined;
    const record = block.records[this.#head];
    this.takenBytes = block.bytes[this.#head] ?? 0;
    this.#head += 1;
    this.size -= 1;
    if (this.#head === BLOCK_VERSIONS) {
      this.#blocks.shift();
      this.#head = 0;
    }
    return record;
  }
}
