import { bounds } from "../../bounds.js";
import type { Range, RangeResult, StateMachine } from "../../state-machine/index.js";
import { bytesOf } from "./bounded-read.js";

/** What a list takes besides its key in the cache and its entries, in bytes. */
const OVERHEAD_BYTES = 1_024;

/**
 * A list with more entries is cached only on its second request. The pages of a scan are read once, and
 * caching them would evict other lists and burden the garbage collector.
 */
const FIRST_READ_ENTRIES_MAX = 100;

interface KeptList {
  /** Undefined for a large list that was requested only once since it last changed. */
  readonly result: RangeResult | undefined;
  readonly bytes: number;
  /** Nothing in the range has changed up to this revision. */
  revision: number;
}

/**
 * The latest lists of the current state, for those who ask again: directories are read much more often than
 * they change. An answer that was kept has the same `entries` each time, so whoever writes it for clients can
 * keep that, too.
 *
 * Invariant: an answer is what reading the range now would give. So it is given only if the log of changes
 * shows that no key of the range has changed since, those below its directories included, which are counted
 * in it.
 */
export class KeptLists {
  /** By what was asked, the longest unused first. */
  readonly #lists = new Map<string, KeptList>();
  readonly #bytesMax: number;
  #bytes = 0;
  /** Whose lists these are: a snapshot replaces it, and this cache must not keep the old one in memory. */
  #machine: WeakRef<StateMachine> | undefined;

  constructor(bytesMax: number = bounds.keptListsBytesMax) {
    this.#bytesMax = bytesMax;
  }

  /** The answer to a read of at most `answerBytesMax` bytes; undefined if it is not known. */
  find(machine: StateMachine, range: Range, answerBytesMax: number): RangeResult | undefined {
    if (range.revision !== 0 || machine !== this.#machine?.deref()) return undefined;
    const question = questionOf(range, answerBytesMax);
    const list = this.#lists.get(question);
    if (list?.result === undefined) return undefined;
    this.#lists.delete(question);
    const { revision } = machine;
    if (!machine.isUnchangedSince(list.revision, range.childrenOf ?? range.key, range.end)) {
      this.#bytes -= list.bytes;
      return undefined;
    }
    list.revision = revision;
    this.#lists.set(question, list);
    return { ...list.result, revision, isKept: true };
  }

  /** Keeps the answer to a read. */
  keep(machine: StateMachine, range: Range, answerBytesMax: number, result: RangeResult): void {
    if (range.revision !== 0) return;
    if (machine !== this.#machine?.deref()) {
      this.#lists.clear();
      this.#bytes = 0;
      this.#machine = new WeakRef(machine);
    }
    const question = questionOf(range, answerBytesMax);
    const cached =
      result.entries.length <= FIRST_READ_ENTRIES_MAX || this.#lists.has(question) ? result : undefined;
    this.#drop(question);
    const ownBytes = OVERHEAD_BYTES + question.length;
    const bytes = cached?.entries.reduce((sum, entry) => sum + bytesOf(entry), ownBytes) ?? ownBytes;
    if (bytes > this.#bytesMax) return;
    this.#lists.set(question, { result: cached, bytes, revision: result.revision });
    this.#bytes += bytes;
    for (const longestUnused of this.#lists.keys()) {
      if (this.#bytes <= this.#bytesMax) break;
      this.#drop(longestUnused);
    }
  }

  #drop(question: string): void {
    this.#bytes -= this.#lists.get(question)?.bytes ?? 0;
    this.#lists.delete(question);
  }
}

function questionOf(range: Range, answerBytesMax: number): string {
  return JSON.stringify([range, answerBytesMax]);
}
