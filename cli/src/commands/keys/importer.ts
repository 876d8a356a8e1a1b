import type { ImportBatch, Quorate } from "#sdk";
import { hasCode } from "../../errors/has-code.ts";

/**
 * The maximum attempts to import a batch while concurrent writes overtake its revision. Each retry doubles
 * the revision offset.
 */
const ATTEMPTS_MAX = 24;

/** Writes keys with the revisions that they had in another cluster. */
export class Importer {
  readonly #client: Quorate;
  /** The last known revision of the cluster. */
  #revision = 0;

  constructor(client: Quorate) {
    this.#client = client;
  }

  /** Imports a batch at a revision above the cluster's. It is safe to repeat. */
  async import(batch: Omit<ImportBatch, "revision">): Promise<void> {
    const newest = Math.max(0, ...batch.changes.map(({ modRevision }) => modRevision));
    for (let attempt = 0; ; attempt += 1) {
      const revision = Math.max(this.#revision + 2 ** attempt, newest);
      try {
        this.#revision = await this.#client.importBatch({ ...batch, revision });
        return;
      } catch (error) {
        // Either another write has advanced the cluster's revision, or an earlier attempt was applied but its
        // response was lost.
        const isRetried = hasCode(error, "COMPACTED") || hasCode(error, "OUTCOME_UNKNOWN");
        if (!isRetried || attempt === ATTEMPTS_MAX) throw error;
        this.#revision = (await this.#client.list("/", { limit: 1, keysOnly: true })).revision;
      }
    }
  }
}
