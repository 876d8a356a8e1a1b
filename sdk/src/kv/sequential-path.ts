/** Digits of the revision in the name of a sequential key. */
const SEQUENCE_DIGITS = 16;

/** Path of the entry that a sequential put created at a revision. */
export function sequentialPath(key: string, revision: number): string {
  return `${key}/${String(revision).padStart(SEQUENCE_DIGITS, "0")}`;
}
