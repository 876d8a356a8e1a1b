import type { Database, Statement } from "better-sqlite3";
import type { MetaExtension, StateMeta } from "../../state-machine/state-image.ts";
import { checksumOf } from "../checksum.ts";
import { CorruptData } from "../errors.ts";
import { formatOf, STATE_FORMAT } from "./state-tables.ts";

type MetaRow = Omit<StateMeta, "extension"> & { readonly checksum: number };
/** The history IDs are separated by spaces. */
type ExtensionRow = Omit<MetaExtension, "continues"> & { readonly continues: string };

/** The state's metadata, stored in one row, and one more from feature level 16 on. */
export class MetaTable {
  readonly #db: Database;
  readonly #file: string;
  readonly #selectExtension: Statement<[], ExtensionRow>;
  readonly #putExtension: Statement<[ExtensionRow]>;
  readonly #select: Statement<[], MetaRow>;
  readonly #put: Statement<[MetaRow]>;

  constructor(db: Database, file: string) {
    this.#db = db;
    this.#file = file;
    this.#selectExtension = db.prepare(
      "SELECT elapsed_ms AS elapsedMs, term_start_ms AS termStartMs, continues FROM meta_extension",
    );
    this.#putExtension = db.prepare(
      "INSERT OR REPLACE INTO meta_extension VALUES (0, @elapsedMs, @termStartMs, @continues)",
    );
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
    // In one transaction, because another connection may be writing.
    const [row, extended] = this.#db.transaction(
      () => [this.#select.get(), this.#selectExtension.get()] as const,
    )();
    if (row === undefined) return undefined;
    // Copy the configuration into a plain array, since SQLite returns a view.
    const { checksum, ...meta } = {
      ...row,
      configuration: Uint8Array.from(row.configuration),
      ...(extended && {
        extension: { ...extended, continues: extended.continues.split(" ").filter(Boolean) },
      }),
    };
    if (metaChecksum(meta) !== checksum) {
      throw new CorruptData(`${this.#file}: the state's metadata does not match its checksum`);
    }
    return meta;
  }

  write(meta: StateMeta): void {
    const { extension, ...row } = meta;
    this.#put.run({ ...row, checksum: metaChecksum(meta) });
    if (extension === undefined) return;
    this.#putExtension.run({ ...extension, continues: extension.continues.join(" ") });
    if (formatOf(this.#db) < STATE_FORMAT) this.#db.pragma(`user_version = ${STATE_FORMAT}`);
  }
}

function metaChecksum(meta: StateMeta): number {
  const { appliedIndex, appliedTerm, revision, compactedRevision, lastSeq, nextLeaseId, extension } = meta;
  const extended = extension === undefined ? [] : [extension.elapsedMs, extension.termStartMs];
  return checksumOf(
    [
      appliedIndex,
      appliedTerm,
      revision,
      compactedRevision,
      lastSeq,
      nextLeaseId,
      meta.configurationIndex,
      ...extended,
    ],
    meta.configuration,
    Buffer.from(meta.hash),
    Buffer.from(extension?.continues.join(" ") ?? ""),
  );
}
