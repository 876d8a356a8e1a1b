/** Data on disk differs from what was written. The node must stop. */
export class CorruptData extends Error {
  override readonly name = "CorruptData";
}
