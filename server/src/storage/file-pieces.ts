import { open } from "node:fs/promises";

/**
 * Reads a file in chunks, starting at `offset`. The buffer is reused, so each chunk is valid only until the
 * next is requested. `wantedBytes` may return a smaller size than `bytesMax` for the next chunk.
 */
export async function* readPieces(
  file: string,
  bytesMax: number,
  offset = 0,
  wantedBytes = (): number => bytesMax,
): AsyncGenerator<Uint8Array> {
  const handle = await open(file, "r");
  const buffer = Buffer.allocUnsafe(bytesMax);
  try {
    for (let at = offset; ;) {
      const { bytesRead } = await handle.read(buffer, 0, Math.min(bytesMax, wantedBytes()), at);
      if (bytesRead === 0) return;
      at += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await handle.close();
  }
}
