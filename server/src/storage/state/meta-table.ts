import type { Database, Statement } from "better-sqlite3";
import type { StateMeta } from "../../state-machine/state-image.js";
import { checksumOf } from "../checksum.js";
import { CorruptData } from "../errors.js";

type MetaRow = StateMeta & { readonly checksum: number };

/** The state's metadata, stored in one row. */
export class MetaTable {
  readonly #file: string;
  readonly #select: Statement<[], MetaRow>;
  readonly #put: Statement<[MetaRow]>;

  constructor(db: Database, file: string) {
    this.#file = file;
    this.#select = db.prepare(
      `SELECT applied_index AS appliedIndex, applied_term AS appliedTerm, revision,
         compacted_revision AS compactedRevision, last_seq AS lastSeq, next_lease_id AS nextLeaseId,
         configuration_index AS configurationIndex, configuration, hash, checksum
       FROM meta`,
    );
    this.#put = db.prepare(
      `INSERT OR REPLACE INTO meta VALUES (0, @appliedIndex, @appliedTerm, @revision, @compactedRevision,
         @lastSeq, @nextLeaseId, @configurationIndex, @configuration, @hash, @checksum)`,
    );
  }

  /**
   * Returns undefined if nothing has been written yet.
   * @throws CorruptData if the row is corrupt.
   */
  read(): StateMeta | undefined {
    const row = this.#select.get();
    if (row === undefined) return undefined;
    // Copy the configuration into a plain array, since SQLite returns a view.
    const { checksum, ...meta } = { ...row, configuration: Uint8Array.from(row.configuration) };
    if (metaChecksum(meta) !== checksum) {
      throw new CorruptData(`${this.#file}: the state's metadata does not match its checksum`);
    }
    return meta;
  }

  write(meta: StateMeta): void {
    this.#put.run({ ...meta, checksum: metaChecksum(meta) });
  }
}

function metaChecksum(meta: StateMeta): number {
  const { appliedIndex, appliedTerm, revision, compactedRevision, lastSeq, nextLeaseId } = meta;
  return checksumOf(
    [appliedIndex, appliedTerm, revision, compactedRevision, lastSeq, nextLeaseId, meta.configurationIndex],
    meta.configuration,
    Buffer.from(meta.hash),
  );
}
