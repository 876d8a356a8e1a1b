// JSON has values as base64. The library for protocol buffers uses what newer versions of Node.js have for
// that, and otherwise works byte by byte: a value of a megabyte would hold the node for a fifth of a second.
// So this is loaded before that library.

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
   * Reads nothing of a text that is no plain base64 of as many bytes as these: its caller then looks at it
   * closely.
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
