import { withEndMarks } from "#common/backup/export-ends";
import type { Output } from "../../output/output.ts";

/** The length of text that is printed with one write. */
const PIECE_LENGTH = 65_536;

/** Prints the records of an export, and returns their number. The last is marked only if none has failed. */
export async function printExport(output: Output, records: AsyncIterable<object>): Promise<number> {
  let keys = 0;
  let piece = "";
  let last = "";
  for await (const record of records) {
    if (keys > 0) piece += withEndMarks(last, keys === 1, false);
    last = output.formatEvent(record);
    keys += 1;
    if (piece.length < PIECE_LENGTH) continue;
    await output.print(piece);
    piece = "";
  }
  if (keys > 0) await output.print(piece + withEndMarks(last, keys === 1, true));
  return keys;
}
