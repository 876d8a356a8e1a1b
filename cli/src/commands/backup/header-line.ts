import { type BackupHeader, type BackupLease, LEASES_START, parseBackupHeader } from "#common/backup/archive";

/** The next object of a list without nested objects, with the comma before it. */
const NEXT_LEASE = /^,?(\{(?:[^"}]|"(?:[^"\\]|\\.)*")*\})/;
/** Far more characters than a lease has. Bounds the work on a damaged list. */
const LEASE_LENGTH_MAX = 4_096;

/**
 * Parses the first line of a backup piece by piece. The line lists every lease, and there may be millions, so
 * each is handed over instead of kept.
 */
export class HeaderLine {
  /** The number of leases so far; undefined for a backup of a release that did not save them. */
  leases: number | undefined;
  readonly #onLease: (lease: BackupLease) => void;
  /** The text before the list of leases, once that has begun. */
  #before = "";
  /** The text that has not been parsed yet. */
  #rest = "";

  constructor(onLease: (lease: BackupLease) => void) {
    this.#onLease = onLease;
  }

  /** @throws SyntaxError if a lease is damaged. */
  add(text: string): void {
    this.#rest += text;
    if (this.leases === undefined) {
      const start = this.#rest.indexOf(LEASES_START);
      if (start < 0) return;
      this.#before = this.#rest.slice(0, start);
      this.#rest = this.#rest.slice(start + LEASES_START.length);
      this.leases = 0;
    }
    for (;;) {
      const [whole, lease] = NEXT_LEASE.exec(this.#rest.slice(0, LEASE_LENGTH_MAX)) ?? [];
      if (whole === undefined || lease === undefined) return;
      this.#onLease(JSON.parse(lease));
      this.leases += 1;
      this.#rest = this.#rest.slice(whole.length);
    }
  }

  /** Returns the other fields; undefined if the line is not a header of a supported version. */
  end(): BackupHeader | undefined {
    if (this.leases === undefined) return parseBackupHeader(this.#rest);
    return this.#rest.startsWith("]") ? parseBackupHeader(this.#before + this.#rest.slice(1)) : undefined;
  }
}
