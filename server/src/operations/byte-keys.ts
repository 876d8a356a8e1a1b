import type { Key } from "../state-machine/index.ts";

// Keys are arbitrary bytes. Native clients use paths, while etcd clients also use keys such as "foo" and
// "/app/". Keys that begin with a zero byte are internal (users, roles, tokens), so a client key that begins
// with byte 0 or 1 is escaped with an extra leading byte. The escaping preserves key order, and therefore
// every range.

/** Replacements for the first byte: 0x00 becomes 0x01 0x01, and 0x01 becomes 0x01 0x02. */
const shifted = ["\x01\x01", "\x01\x02"] as const;

/** The lower bound of client keys. All internal keys sort before it. */
export const firstKey: Key = "\x01";

/** Converts a non-empty byte string (one character per byte) to a stored key. */
export function keyOfBytes(bytes: string): Key {
  const first = bytes.charCodeAt(0);
  return first === 0 || first === 1 ? shifted[first] + bytes.slice(1) : bytes;
}

/** Converts a stored key to a byte string (one character per byte). */
export function bytesOfKey(key: Key): string {
  if (key.charCodeAt(0) !== 1) return key;
  return String.fromCharCode(key.charCodeAt(1) - 1) + key.slice(2);
}

/** The name prefix of keys that are not paths. On its own, it denotes the whole store. */
export const BYTE_KEYS = "etcd:";

const PERCENT = 0x25;
const HEX_DIGITS = Buffer.from("0123456789abcdef", "latin1");

/** Whether a byte needs no escaping: printable ASCII except "%". */
const isLiteral = (byte: number): boolean => byte >= 0x20 && byte < 0x7f && byte !== PERCENT;

/** The value of each hexadecimal digit by its character code; undefined for other characters. */
const digitValues = Array.from({ length: 0x80 }, (_, code) => {
  const value = Number.parseInt(String.fromCharCode(code), 16);
  return Number.isNaN(value) ? undefined : value;
});

// A key can be a megabyte long. The loops below convert one in milliseconds, whereas `replace` with a
// callback would block the event loop for longer than an election timeout.

/**
 * Returns the display name of a key that is not a path. "%" and all bytes outside printable ASCII are escaped
 * as %XX.
 */
export function nameOfBytes(key: Key): string {
  return BYTE_KEYS + escapedKey(key);
}

/** Escapes a key as {@link nameOfBytes} does, but without the prefix. */
export function escapedKey(key: Key): string {
  const bytes = bytesOfKey(key);
  const name = Buffer.allocUnsafe(3 * bytes.length);
  let length = 0;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes.charCodeAt(at);
    if (isLiteral(byte)) name[length++] = byte;
    else {
      name[length++] = PERCENT;
      name[length++] = HEX_DIGITS[byte >> 4] ?? 0;
      name[length++] = HEX_DIGITS[byte & 0xf] ?? 0;
    }
  }
  return name.toString("latin1", 0, length);
}

/** Parses a name produced by {@link nameOfBytes}. Returns undefined if it is malformed. */
export function keyOfName(name: string): Key | undefined {
  const bytes = Buffer.allocUnsafe(name.length);
  let length = 0;
  for (let at = BYTE_KEYS.length; at < name.length; at++) {
    const code = name.charCodeAt(at);
    if (isLiteral(code)) bytes[length++] = code;
    else {
      const high = digitValues[name.charCodeAt(++at)];
      const low = digitValues[name.charCodeAt(++at)];
      if (code !== PERCENT || high === undefined || low === undefined) return undefined;
      bytes[length++] = (high << 4) | low;
    }
  }
  return length === 0 ? undefined : keyOfBytes(bytes.toString("latin1", 0, length));
}
