import type { X509Certificate } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { X509Crl } from "@peculiar/x509";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { writeAtomic } from "../../files/atomic-write.ts";
import { readPem } from "../../files/pem.ts";
import { algorithm, type Issued, library, pemText, signingKeyOf } from "./authority.ts";
import { parsed } from "./files.ts";

/**
 * Raises the library's limit of 10,000 ASN.1 nodes. Each revoked certificate takes three nodes, and servers
 * accept lists of 40,000 certificates.
 */
export const longList = { berOptions: { maxNodes: 200_000 } };

/** The OID of the CRL number extension. The number increases with each new list (RFC 5280, section 5.2.3). */
const listNumber = "2.5.29.20";

/** The path of an authority's revocation list. */
export function revocationListPath(dir: string, authority: string): string {
  return join(dir, `${authority}.crl`);
}

/**
 * Adds certificates to the revocation list of the authority that signed them, and creates the list if there
 * is none. Returns the path of the list. Rejects when the file cannot be read or written, or was made by
 * another program.
 */
export async function revoke(
  dir: string,
  name: string,
  authority: Issued,
  certificates: readonly X509Certificate[],
): Promise<string> {
  const x509 = await library();
  const path = revocationListPath(dir, name);
  const text = existsSync(path) ? readPem(path, "revocation list") : undefined;
  const list = text === undefined ? undefined : parsed(path, () => new x509.X509Crl(text, longList));
  if (list !== undefined && list.nextUpdate === undefined) {
    // The X.509 library reads a list without `nextUpdate` as empty, so rewriting it would lose its entries.
    throw new CommandFailure(
      exitCode.usage,
      `${path} was not made by this command: it has no nextUpdate date`,
    );
  }
  const before = list?.entries ?? [];
  const listed = new Set(before.map(({ serialNumber }) => BigInt(`0x${serialNumber}`)));
  const serials = new Set(certificates.map(({ serialNumber }) => serialNumber));
  const added = [...serials].filter((serialNumber) => !listed.has(BigInt(`0x${serialNumber}`)));
  const now = new Date();
  const issuer = new x509.X509Certificate(authority.cert);
  const renewed = await x509.X509CrlGenerator.create({
    issuer: issuer.subject,
    thisUpdate: now,
    // The list expires together with the CA, so it needs no periodic renewal.
    nextUpdate: issuer.notAfter,
    entries: [
      ...before.map(({ serialNumber, revocationDate }) => ({ serialNumber, revocationDate })),
      ...added.map((serialNumber) => ({ serialNumber, revocationDate: now })),
    ],
    extensions: [
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      new x509.Extension(listNumber, false, derInteger(numberOf(list) + 1)),
    ],
    signingAlgorithm: algorithm,
    signingKey: await signingKeyOf(authority),
  });
  // Replaced atomically: a node may read it at any moment.
  const pem = pemText(x509.PemConverter.encode(renewed.rawData, "X509 CRL"));
  await writeAtomic(path, (draft) => writeFileSync(draft, pem));
  return path;
}

/** The CRL number of a revocation list; 0 if there is none. */
function numberOf(list: X509Crl | undefined): number {
  const der = list?.getExtension(listNumber)?.value;
  return der === undefined ? 0 : Number(`0x${Buffer.from(der).subarray(2).toString("hex")}`);
}

/**
 * Encodes a positive integer in DER, in which a first byte of 0x80 or more would denote a negative number.
 */
function derInteger(value: number): Uint8Array<ArrayBuffer> {
  const digits = value.toString(16);
  const even = digits.padStart(digits.length + (digits.length % 2), "0");
  const bytes = Buffer.from(/^[89a-f]/.test(even) ? `00${even}` : even, "hex");
  return Uint8Array.of(0x02, bytes.length, ...bytes);
}
