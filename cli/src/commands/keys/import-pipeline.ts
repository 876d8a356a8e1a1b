import type { Step } from "@quorate/common/backup/import-plan";
import { compare, type Entry, type Quorate, type TxnCompare } from "@quorate/sdk";
import { hasCode } from "../../errors/has-code.js";
import { keyBytes } from "./batches.js";
import { IN_FLIGHT_BYTES_MAX, IN_FLIGHT_TXNS_MAX } from "./bounds.js";
import type { ExportedKey } from "./exported-key.js";
import { applySteps, type ImportedBatch, type ImportRules, importBatch, planBatch } from "./import-batch.js";

/** The share of the request timeout that a batch may take before fewer are sent at once. */
const TIMEOUT_SHARE = 1 / 4;

/** The parts of a pipeline. */
export interface PipelineParts {
  readonly client: Quorate;
  readonly rules: ImportRules;
  readonly timeoutMs: number;
  /** Called for each finished batch, in order. */
  readonly onImported: (steps: readonly Step<Entry>[]) => Promise<void>;
}

/** A batch in flight. */
interface Sent {
  readonly batch: readonly ExportedKey[];
  readonly bytes: number;
  readonly sentMs: number;
  /** A key that it writes, if there is one. */
  readonly writtenKey: string | undefined;
  /** Whether it was sent while an earlier batch was in flight. */
  readonly isAhead: boolean;
  readonly outcome: Promise<ImportedBatch | undefined>;
}

/**
 * Imports batches with several in flight, and with the same result as one after another.
 *
 * Each transaction requires that the previous one was applied, so a failed import leaves no gap. A batch that
 * was not applied is imported again by itself, and so are those behind it.
 */
export class ImportPipeline {
  readonly #parts: PipelineParts;
  readonly #inFlight: Sent[] = [];
  readonly #keysInFlight = new Set<string>();
  /**
   * How many batches may be in flight. It grows while writes finish promptly, because on a slow link or under
   * a rate limit, a batch's timeout runs while it waits behind the others.
   */
  #window = 1;
  #windowMax = IN_FLIGHT_TXNS_MAX;
  /** The revision of the last finished write. It is known by the time that the window grows. */
  #revision = 0;

  constructor(parts: PipelineParts) {
    this.#parts = parts;
  }

  /** Imports all batches. If reading one fails, those before it are still finished. */
  async run(batches: AsyncIterable<readonly ExportedKey[]>): Promise<void> {
    try {
      for await (const batch of batches) await this.#send(batch);
    } finally {
      while (this.#inFlight.length > 0) await this.#finishOldest();
    }
  }

  async #send(batch: readonly ExportedKey[]): Promise<void> {
    const { client, rules } = this.#parts;
    const bytes = batch.reduce((sum, key) => sum + keyBytes(key), 0);
    while (this.#inFlight.length > 0 && !this.#hasRoom(batch, bytes)) await this.#finishOldest();
    const steps = await planBatch(client, batch, rules);
    const outcome = applySteps(client, steps, rules, this.#previousIsApplied());
    // A failure is handled later, when this batch is the oldest.
    outcome.catch(() => undefined);
    const writtenKey = steps.findLast((step) => step.kind === "write")?.exported.key;
    const isAhead = this.#inFlight.length > 0;
    this.#inFlight.push({ batch, bytes, sentMs: performance.now(), writtenKey, isAhead, outcome });
    for (const { key } of batch) this.#keysInFlight.add(key);
  }

  /** A key that the file repeats must be planned against its earlier write, so it waits for that. */
  #hasRoom(batch: readonly ExportedKey[], bytes: number): boolean {
    return (
      this.#inFlight.length < this.#window &&
      this.#inFlight.reduce((sum, sent) => sum + sent.bytes, bytes) <= IN_FLIGHT_BYTES_MAX &&
      !batch.some(({ key }) => this.#keysInFlight.has(key))
    );
  }

  #previousIsApplied(): TxnCompare[] {
    const key = this.#inFlight.findLast(({ writtenKey }) => writtenKey !== undefined)?.writtenKey;
    return key === undefined ? [] : [compare.modRevision(key).greaterThan(this.#revision)];
  }

  async #finishOldest(): Promise<void> {
    const sent = this.#inFlight.shift();
    if (sent === undefined) return;
    const { client, rules, onImported } = this.#parts;
    try {
      const { steps, revision } =
        (await this.#outcomeOf(sent)) ?? (await importBatch(client, sent.batch, rules));
      this.#revision = revision ?? this.#revision;
      for (const { key } of sent.batch) this.#keysInFlight.delete(key);
      await onImported(steps);
    } catch (error) {
      // The import ends here. The transactions behind a failed one write nothing.
      this.#inFlight.length = 0;
      throw error;
    }
  }

  /** Waits for a batch, and adjusts the window. Returns undefined if the batch must be imported again. */
  async #outcomeOf({ outcome, isAhead, sentMs }: Sent): Promise<ImportedBatch | undefined> {
    const imported = await outcome.catch((error: unknown) => {
      if (!isAhead || hasCode(error, "OUTCOME_UNKNOWN")) throw error;
      // Sending it ahead may be the cause: for example, the condition needs permission to read its key.
      this.#windowMax = 1;
      return undefined;
    });
    const isLate = performance.now() - sentMs > TIMEOUT_SHARE * this.#parts.timeoutMs;
    if (imported === undefined || isLate) this.#window = 1;
    else if (imported.revision !== undefined) this.#window = Math.min(this.#window + 1, this.#windowMax);
    return imported;
  }
}
