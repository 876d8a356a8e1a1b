// JSON encodes values as base64. protobuf-es uses the native methods of newer Node.js versions, and otherwise
// works byte by byte, which blocks the node for 200 ms per megabyte. This polyfill must be loaded before
// protobuf-es.

interface Encoding {
  readonly alphabet?: "base64" | "base64url";
  readonly omitPadding?: boolean;
}

function viewOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

const methods = {
  toBase64(this: Uint8Array, { alphabet = "base64", omitPadding = false }: Encoding = {}): string {
    const text = viewOf(this).toString(alphabet);
    const isPadded = alphabet === "base64";
    if (isPadded && omitPadding) return text.replace(/=+$/, "");
    return isPadded || omitPadding ? text : text.padEnd(Math.ceil(text.length / 4) * 4, "=");
  },
  /**
   * Reads nothing unless the text is plain base64 of exactly this array's length. The caller then falls back
   * to its own decoder.
   */
  setFromBase64(this: Uint8Array, text: string): { read: number; written: number } {
    const written = viewOf(this).write(text, "base64");
    return { read: written === this.length ? text.length : 0, written };
  },
};

for (const [name, value] of Object.entries(methods)) {
  if (name in Uint8Array.prototype) continue;
  Object.defineProperty(Uint8Array.prototype, name, { value, configurable: true, writable: true });
}
