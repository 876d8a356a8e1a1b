// TLS file parsing, shared by the server and the CLI.
import { derTag, readDerValues } from "./der.ts";
import { decodeTextFile } from "./text-encoding.ts";

/** The supported kinds of TLS file, and their PEM labels. */
const labels = {
  certificate: "(?:X509 |TRUSTED )?CERTIFICATE",
  "private key": "(?:[A-Z]+ )*PRIVATE KEY",
  "revocation list": "X509 CRL",
} as const;

/** The kind of item that a TLS file must contain. */
export type PemKind = keyof typeof labels;

/**
 * Converts a file to PEM as OpenSSL needs it, from PEM in any usual text encoding, or from certificates or
 * revocation lists in DER.
 *
 * Invariant: the result holds at least one item of that kind, and every such item of the file. OpenSSL treats
 * a CA file without certificates as absent and trusts the public CAs; it also skips items that it cannot
 * read.
 * @throws Error that says what is wrong with the file.
 */
export function pemOf(bytes: Buffer, kind: PemKind): string {
  if (bytes.length === 0) throw new Error("the file is empty");
  // The tag with which DER begins is also the character "0".
  const isDer = bytes[0] === derTag.sequence && !bytes.includes("-----BEGIN ");
  const text = normalized(isDer ? fromDer(bytes, kind) : decoded(bytes));
  const count = (pattern: string, within = text): number =>
    within.match(new RegExp(pattern, "gm"))?.length ?? 0;
  const begin = `-----BEGIN ${labels[kind]}-----`;
  if (count(begin) === 0) {
    const [other] = Object.entries(labels).find(([, label]) => count(`-----BEGIN ${label}-----`) > 0) ?? [];
    throw new Error(
      other === undefined ? `it contains no ${kind} in PEM format` : `it contains a ${other}, but no ${kind}`,
    );
  }
  if (kind === "private key" && /BEGIN ENCRYPTED PRIVATE KEY|^Proc-Type: 4,ENCRYPTED/m.test(text)) {
    throw new Error("the key is protected by a passphrase: remove it with `openssl pkey -in FILE -out NEW`");
  }
  if (count(`-----BEGIN (${labels[kind]})-----[^-]+-----END \\1-----`) < count(begin)) {
    throw new Error(`a ${kind} in it is truncated`);
  }
  if (count(begin, bytes.toString("latin1").replaceAll("\0", "")) > count(begin)) {
    throw new Error("it mixes UTF-16 with another encoding: save all its parts in UTF-8");
  }
  return text;
}

/**
 * OpenSSL silently skips an item that does not begin a line: one that is indented, or that `cat` has put
 * after a byte-order mark or after a file without a final newline.
 */
function normalized(text: string): string {
  return text
    .replace(/(-----END [A-Z\d ]+-----)\s*(?=-----BEGIN )/g, "$1\n")
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .flatMap((line) => (line === "" ? [] : `${line}\n`))
    .join("");
}

function decoded(bytes: Buffer): string {
  try {
    return decodeTextFile(bytes);
  } catch {
    // Comments between the items may be in any encoding.
    return bytes.toString("latin1");
  }
}

/** Converts concatenated DER items to PEM. Returns "" if the file contains anything else. */
function fromDer(bytes: Buffer, kind: PemKind): string {
  if (kind === "private key") return "";
  // Loaded lazily, because a static import would slow the startup of every command.
  const { X509Certificate } = process.getBuiltinModule("node:crypto");
  let text = "";
  try {
    let at = 0;
    for (const { encoded } of readDerValues(bytes)) {
      const item = Buffer.from(encoded);
      const lines = item.toString("base64").replace(/.{64}(?=.)/g, "$&\n");
      text +=
        kind === "certificate"
          ? new X509Certificate(item).toString()
          : `-----BEGIN X509 CRL-----\n${lines}\n-----END X509 CRL-----\n`;
      at += item.length;
      // A newline or padding may follow the last item.
      if (bytes[at] !== derTag.sequence) break;
    }
  } catch {
    return "";
  }
  return text;
}
