import type { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { type DerValue, derTag, readDerValues } from "#common/der";
import { portBounds } from "./bounds.ts";

const noValue: DerValue = { tag: 0, content: new Uint8Array(), encoded: new Uint8Array() };

/**
 * Identifiers of a CRL's extensions field and of its authority key identifier extension (RFC 5280, section
 * 5.2.1).
 */
const EXTENSIONS_TAG = 0xa0;
const KEY_ID_EXTENSION = "551d23";
const KEY_ID_TAG = 0x80;

/**
 * A set of certificate revocation lists. A list stays in force past its next-update date, so that forgetting
 * to renew it does not stop the cluster.
 */
export class RevocationLists {
  /** The revoked certificates, identified by issuer and serial number. */
  readonly #revoked = new Set<string>();
  readonly #authorities: readonly X509Certificate[];
  /** For each list, whether one of the configured CAs issued it. */
  readonly #areOwn: boolean[] = [];

  /**
   * Parses zero or more PEM revocation lists. `authorities` are the trusted CAs and any intermediate ones.
   * @throws Error if the text is too large, is malformed, or contains anything other than revocation lists.
   */
  constructor(pem: string, authorities: readonly X509Certificate[]) {
    this.#authorities = authorities;
    if (pem.length > portBounds.revocationListsBytesMax) {
      throw new Error(`it exceeds the limit of ${portBounds.revocationListsBytesMax} bytes`);
    }
    const lists = pem.match(/-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g) ?? [];
    const begun = pem.split("-----BEGIN ").length - 1;
    if (pem !== "" && (lists.length === 0 || lists.length !== begun)) {
      throw new Error("it must contain revocation lists in PEM format, and nothing else");
    }
    // OpenSSL validates the lists strictly, but does not tell what is in them.
    if (lists.length > 0) createSecureContext({ crl: lists });
    for (const list of lists) this.#add(Buffer.from(list.replace(/-----[^-]+-----/g, ""), "base64"));
  }

  /**
   * Whether revocation lists exist but none was issued by a trusted CA. Unless they come from intermediate
   * CAs that clients send, the wrong file is configured and nothing is revoked.
   */
  get areForeign(): boolean {
    return this.#areOwn.length > 0 && !this.#areOwn.includes(true);
  }

  /** Total number of revoked certificates. */
  get count(): number {
    return this.#revoked.size;
  }

  #add(der: Uint8Array): void {
    const [list = noValue] = readDerValues(der);
    const [signed = noValue] = readDerValues(list.content);
    const fields = [...readDerValues(signed.content)].filter(({ tag }) => tag !== derTag.integer);
    const [, issuer = noValue, ...rest] = fields;
    const entries = rest.find(({ tag }) => tag === derTag.sequence);
    const name = nameText(issuer.content);
    // Compare the key ID too, because the CAs of two clusters may have the same name.
    const keyId = keyIdOf(rest.find(({ tag }) => tag === EXTENSIONS_TAG) ?? noValue);
    this.#areOwn.push(this.#authorities.some(({ raw }) => subjectOf(raw) === name && raw.includes(keyId)));
    for (const entry of readDerValues(entries?.content ?? noValue.content)) {
      const [serial = noValue] = readDerValues(entry.content);
      this.#revoked.add(`${name}${serialText(serial.content)}`);
    }
  }

  /** Whether a configured CA signed the certificate, so that `revokes` needs no presented chain. */
  hasIssuerOf(certificate: X509Certificate): boolean {
    return this.#authorities.some(
      (each) => certificate.checkIssued(each) && certificate.verify(each.publicKey),
    );
  }

  /**
   * Whether any certificate in the presented chain is revoked, either directly or because all of its possible
   * issuers are.
   */
  revokes(certificate: X509Certificate): boolean {
    if (this.#revoked.size === 0) return false;
    // `issuerCertificate` is the next certificate that the other side sent, if any.
    for (
      let each: X509Certificate | undefined = certificate;
      each !== undefined;
      each = each.issuerCertificate
    ) {
      if (this.#isRevoked(each, [])) return true;
    }
    return false;
  }

  /**
   * Whether a certificate is revoked, by itself or through its issuers. A renewed authority has the same name
   * and key as its predecessor, so a certificate may have several possible issuers here: one that is not
   * revoked is enough.
   */
  #isRevoked(certificate: X509Certificate, above: readonly X509Certificate[]): boolean {
    if (this.#revoked.has(identityOf(certificate.raw))) return true;
    const passed = [...above, certificate];
    const signers = this.#authorities.filter(
      (each) => !passed.includes(each) && certificate.checkIssued(each),
    );
    return signers.length > 0 && signers.every((each) => this.#isRevoked(each, passed));
  }
}

/** Identifies a certificate by its issuer and serial number. */
function identityOf(der: Uint8Array): string {
  const [serial = noValue, , issuer = noValue] = fieldsOf(der);
  return `${nameText(issuer.content)}${serialText(serial.content)}`;
}

function subjectOf(der: Uint8Array): string {
  const [, , , , subject = noValue] = fieldsOf(der);
  return nameText(subject.content);
}

/** Returns a certificate's signed fields, starting with the serial number. */
function fieldsOf(der: Uint8Array): DerValue[] {
  const [certificate = noValue] = readDerValues(der);
  const [signed = noValue] = readDerValues(certificate.content);
  // The version has its own tag, and the oldest certificates omit it.
  return [...readDerValues(signed.content)].filter(({ tag }) => tag !== 0xa0);
}

/**
 * The ID of the key that signed a revocation list, which also appears in the signer's certificate; empty if
 * absent.
 */
function keyIdOf(extensions: DerValue): Buffer {
  const [all = noValue] = readDerValues(extensions.content);
  for (const extension of readDerValues(all.content)) {
    const [kind = noValue, ...rest] = readDerValues(extension.content);
    if (Buffer.from(kind.content).toString("hex") !== KEY_ID_EXTENSION) continue;
    const [signer = noValue] = readDerValues((rest.at(-1) ?? noValue).content);
    const id = [...readDerValues(signer.content)].find(({ tag }) => tag === KEY_ID_TAG) ?? noValue;
    return Buffer.from(id.content);
  }
  return Buffer.of();
}

/**
 * Converts a distinguished name to text that is independent of its string encoding, which may differ between
 * a certificate and a revocation list.
 */
function nameText(name: Uint8Array): string {
  let text = "";
  for (const part of readDerValues(name)) {
    for (const attribute of readDerValues(part.content)) {
      const [kind = noValue, value = noValue] = readDerValues(attribute.content);
      text += `${Buffer.from(kind.content).toString("hex")}=${Buffer.from(value.content).toString().toLowerCase()},`;
    }
  }
  return text;
}

function serialText(serial: Uint8Array): string {
  return Buffer.from(serial)
    .toString("hex")
    .replace(/^(00)+/, "");
}
