import { type PemKind, pemOf as read } from "@quorate/common/pem";

/** The files of a port: its certificate, its key, the CAs that it trusts, and their revocation lists. */
export type PemFile = "cert" | "key" | "ca" | "crl";

const contents: Readonly<Record<PemFile, PemKind>> = {
  cert: "certificate",
  key: "private key",
  ca: "certificate",
  crl: "revocation list",
};

/**
 * Returns the PEM text of one of a port's files. @throws Error that describes what is wrong with the file.
 */
export function pemOf(bytes: Buffer, file: PemFile): string {
  return read(bytes, contents[file]);
}
