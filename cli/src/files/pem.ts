import { readFileSync } from "node:fs";
import { CommandFailure } from "../errors/command-failure.js";
import { exitCode } from "../errors/exit-code.js";
import { textIn } from "./text.js";

/** What a file may hold, and the label of that in PEM. */
const labels = {
  certificate: "(?:X509 |TRUSTED )?CERTIFICATE",
  "private key": "(?:[A-Z]+ )*PRIVATE KEY",
  "revocation list": "X509 CRL",
} as const;

/** What a file is to hold. */
export type PemKind = keyof typeof labels;

/** The first byte of every certificate, key and list in DER. */
const DER_SEQUENCE = 0x30;

/**
 * Reads a file as the server does: PEM in any usual encoding of text, or a certificate or list in DER.
 *
 * Invariant: the result holds what the file is for, whole. OpenSSL takes a file of authorities without a
 * certificate for none given, and then trusts those of the machine.
 * @throws CommandFailure (usage), which begins with `prefix`; its cause is that of the system, if any.
 */
export function readPem(path: string, kind: PemKind, prefix = ""): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const named = reason.includes(path) ? reason : `${path}: ${reason}`;
    throw new CommandFailure(exitCode.usage, `${prefix}${named}`, { cause });
  }
  const text = tidied(pemText(bytes, kind));
  const problem = bytes.length === 0 ? "the file is empty" : problemOf(text, kind);
  if (problem === undefined) return text;
  throw new CommandFailure(exitCode.usage, `${prefix}${path}: ${problem}`);
}

function problemOf(text: string, kind: PemKind): string | undefined {
  const begun = (label: string): number =>
    text.match(new RegExp(`-----BEGIN ${label}-----`, "g"))?.length ?? 0;
  if (begun(labels[kind]) === 0) {
    const [other] = Object.entries(labels).find(([, label]) => begun(label) > 0) ?? [];
    return other === undefined ? `it holds no ${kind} in PEM` : `it holds a ${other}, and no ${kind}`;
  }
  if (kind === "private key" && /BEGIN ENCRYPTED PRIVATE KEY|^Proc-Type: 4,ENCRYPTED/m.test(text)) {
    return "the key has a passphrase: `openssl pkey -in FILE -out NEW` writes it without";
  }
  const whole = text.match(new RegExp(`-----BEGIN (${labels[kind]})-----[^-]+-----END \\1-----`, "g")) ?? [];
  return whole.length < begun(labels[kind]) ? `a ${kind} in it is cut off` : undefined;
}

function pemText(bytes: Buffer, kind: PemKind): string {
  if (bytes[0] === DER_SEQUENCE && !bytes.includes("-----BEGIN ")) return fromDer(bytes, kind);
  try {
    return textIn(bytes, kind);
  } catch {
    // Between the parts that count there may be remarks in any encoding.
    return bytes.toString("latin1");
  }
}

function fromDer(bytes: Buffer, kind: PemKind): string {
  if (kind === "revocation list") {
    const lines = bytes.toString("base64").replace(/.{64}(?=.)/g, "$&\n");
    return `-----BEGIN X509 CRL-----\n${lines}\n-----END X509 CRL-----\n`;
  }
  try {
    // Not imported: every command would wait for it to load.
    const { X509Certificate } = process.getBuiltinModule("node:crypto");
    return new X509Certificate(bytes).toString();
  } catch {
    return "";
  }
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
