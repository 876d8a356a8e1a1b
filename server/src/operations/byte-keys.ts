import type { Key } from "../state-machine/index.js";

// The store's keys are any bytes. Those that are paths have the names that Quorate's own clients use. Clients
// of etcd also use others, such as "foo" and "/app/". Only the keys that begin with a zero byte belong to the
// cluster itself (users, roles, tokens), so that those of clients which begin with a byte of 0 or 1 get one
// byte more in front. That keeps the order of all keys, and with it every range.

/** Replacements for the first byte: 0x00 becomes 0x01 0x01, and 0x01 becomes 0x01 0x02. */
const shifted = ["\x01\x01", "\x01\x02"] as const;

/** No key of a client sorts before this one, and none of the cluster's own after it. */
export const firstKey: Key = "\x01";

/** The key of some bytes, at least one; they are given as a text of one character per byte. */
export function keyOfBytes(bytes: string): Key {
  const first = bytes.charCodeAt(0);
  return first === 0 || first === 1 ? shifted[first] + bytes.slice(1) : bytes;
}

/** The bytes of a key, in the same form. */
export function bytesOfKey(key: Key): string {
  if (key.charCodeAt(0) !== 1) return key;
  return String.fromCharCode(key.charCodeAt(1) - 1) + key.slice(2);
}

/** Begins the names of keys that are no paths. By itself, it stands for the whole store. */
export const BYTE_KEYS = "etcd:";

const PERCENT = 0x25;
const HEX_DIGITS = Buffer.from("0123456789abcdef", "latin1");

/** Whether a byte stands for itself in a name: printable ASCII except "%". */
const isLiteral = (byte: number): boolean => byte >= 0x20 && byte < 0x7f && byte !== PERCENT;

/** The value of each hexadecimal digit by its character code; undefined for other characters. */
const digitValues = Array.from({ length: 0x80 }, (_, code) => {
  const value = Number.parseInt(String.fromCharCode(code), 16);
  return Number.isNaN(value) ? undefined : value;
});

// A key can have a megabyte. These loops convert one in milliseconds, whereas `replace` with a callback
// blocks the event loop for longer than an election timeout.

/** The name of a key that is not a path. Other bytes than printable ASCII are written as %XX, as is "%". */
export function nameOfBytes(key: Key): string {
  return BYTE_KEYS + escapedKey(key);
}

/** The bytes of a key as in {@link nameOfBytes}, without the prefix. */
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

/** The key with such a name; undefined if the name is malformed. */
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
