import { X509Certificate } from "node:crypto";
import { textOf } from "../options/text-file.js";

/**
 * The files of a port: its certificate, the key for that, the authorities that it trusts, and their
 * revocation lists.
 */
export type PemFile = "cert" | "key" | "ca" | "crl";

const certificate = { name: "certificate", label: /(?:X509 |TRUSTED )?CERTIFICATE/ };
/** What each file must hold, and the label of that in PEM. */
const contents: Readonly<Record<PemFile, { readonly name: string; readonly label: RegExp }>> = {
  cert: certificate,
  ca: certificate,
  key: { name: "private key", label: /(?:[A-Z]+ )*PRIVATE KEY/ },
  crl: { name: "revocation list", label: /X509 CRL/ },
};

/** The first byte of every certificate, key and list in DER. */
const DER_SEQUENCE = 0x30;

/**
 * The contents of a file in PEM, from PEM in any usual encoding of text, or from DER.
 *
 * Invariant: it holds what the file is for, whole. OpenSSL takes a file without a certificate for no
 * restriction at all: an authority's file that a full disk left empty would let in everybody with a
 * certificate of a public authority.
 * @throws Error that says what is wrong.
 */
export function pemOf(bytes: Buffer, kind: PemFile): string {
  const { name, label } = contents[kind];
  const text = tidied(bytes[0] === DER_SEQUENCE ? fromDer(bytes, kind) : pemText(bytes));
  if (kind === "key" && /BEGIN ENCRYPTED PRIVATE KEY|^Proc-Type: 4,ENCRYPTED/m.test(text)) {
    throw new Error("the key has a passphrase: `openssl pkey -in FILE -out NEW` writes it without");
  }
  const begun = text.match(new RegExp(`-----BEGIN ${label.source}-----`, "g")) ?? [];
  const whole = text.match(new RegExp(`-----BEGIN (${label.source})-----[^-]+-----END \\1-----`, "g")) ?? [];
  if (begun.length === 0) {
    throw new Error(bytes.length === 0 ? "the file is empty" : `it holds no ${name} in PEM`);
  }
  if (whole.length < begun.length) throw new Error(`a ${name} in it is cut off`);
  return text;
}

/**
 * The text as OpenSSL needs it. It passes over, without a word, what does not begin a line: a certificate
 * that is indented, or that `cat` has put behind a byte-order mark or a file without a final line end.
 */
function tidied(text: string): string {
  return text
    .replace(/(-----END [A-Z\d ]+-----)\s*(?=-----BEGIN )/g, "$1\n")
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .flatMap((line) => (line === "" ? [] : `${line}\n`))
    .join("");
}

/** Between the parts that count there may be remarks in any encoding. */
function pemText(bytes: Buffer): string {
  try {
    return textOf(bytes);
  } catch {
    return bytes.toString("latin1");
  }
}

function fromDer(bytes: Buffer, kind: PemFile): string {
  if (kind === "crl") {
    const lines = bytes.toString("base64").replace(/.{64}(?=.)/g, "$&\n");
    return `-----BEGIN X509 CRL-----\n${lines}\n-----END X509 CRL-----\n`;
  }
  try {
    return kind === "key" ? "" : new X509Certificate(bytes).toString();
  } catch {
    return "";
  }
}
