const MIB = 1_048_576;

/** Converts mebibytes to whole bytes. A size above zero stays above zero, which would mean no limit. */
export function bytesOfMib(mib: number): number {
  return Math.max(Math.sign(mib), Math.round(mib * MIB));
}

/** The shortest number of mebibytes that converts to these bytes again. */
export function mibText(bytes: number): string {
  // Seven decimals tell all numbers of bytes apart.
  const texts = Array.from({ length: 8 }, (_, decimals) => (bytes / MIB).toFixed(decimals));
  return texts.find((text) => bytesOfMib(Number(text)) === bytes) ?? String(bytes / MIB);
}
