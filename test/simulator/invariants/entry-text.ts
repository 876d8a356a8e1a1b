import { valueToBytes } from "../../../server/src/codec/bytes.ts";
import type { Entry } from "../../../server/src/state-machine/index.ts";

const decoder = new TextDecoder();

/** Returns an entry's value as text, or undefined if there is no entry. */
export function textOf(entry: Pick<Entry, "value"> | undefined): string | undefined {
  return entry === undefined ? undefined : decoder.decode(valueToBytes(entry.value));
}
