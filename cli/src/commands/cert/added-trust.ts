import type { X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { readPem } from "../../files/pem.ts";
import type { Terminal } from "../../terminal.ts";
import { library } from "./authority.ts";
import { certificateIn, certificatesIn, readCertificate } from "./files.ts";
import { oldAuthorities, recordOldAuthorities } from "./old-authorities.ts";
import { longList } from "./revocation-list.ts";

/**
 * Returns what the operator has added to a port's files in a node's folder: other CAs, and their revocation
 * lists. The PEM texts are keyed by the names of those files. A CA that `authorityFile` has replaced is not
 * among them, and is recorded in `dir` instead.
 *
 * @throws CommandFailure (usage) if a file is unreadable, since it may hold something to keep.
 */
export async function addedTrust(
  { dir, machine, port, authorityFile }: Record<"dir" | "machine" | "port" | "authorityFile", string>,
  terminal: Terminal,
): Promise<Map<string, string>> {
  const [caName, crlName] = [`${port}-ca.pem`, `${port}-crl.pem`];
  const current = readCertificate(authorityFile);
  const copied = certificatesIn(authorityFile);
  const others = certificatesIn(join(machine, caName)).filter(
    ({ raw }) => !copied.some((ca) => raw.equals(ca.raw)),
  );
  // New CAs have the names of the old ones, but so has any other CA from `cert init`.
  const certificate = certificateIn(join(machine, `${port}-cert.pem`));
  await recordOldAuthorities(
    dir,
    others.filter(({ subject, publicKey }) => subject === current.subject && certificate?.verify(publicKey)),
  );
  const old = oldAuthorities(dir);
  const added = others.filter((ca) => !old.some(({ raw }) => raw.equals(ca.raw)));
  if (added.length === 0) return new Map();

  const names = added.map(({ subject }) => subject.replaceAll("\n", ", "));
  terminal.error(`note: ${join(machine, caName)} also keeps trusting ${names.join("; ")}`);
  return new Map([
    [caName, added.join("")],
    [crlName, await listsOfOthers(join(machine, crlName), [current, ...old])],
  ]);
}

/** The revocation lists in a file that none of these CAs has signed. */
async function listsOfOthers(path: string, own: readonly X509Certificate[]): Promise<string> {
  if (!existsSync(path)) return "";
  const lists = readPem(path, "revocation list").match(
    /-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----\n/g,
  );
  let kept = "";
  for (const list of lists ?? []) {
    const verdicts = await Promise.all(own.map((ca) => hasSigned(ca, list)));
    if (!verdicts.includes(true)) kept += list;
  }
  return kept;
}

async function hasSigned(authority: X509Certificate, list: string): Promise<boolean> {
  const x509 = await library();
  const { publicKey } = new x509.X509Certificate(authority.toString());
  try {
    return await new x509.X509Crl(list, longList).verify({ publicKey });
  } catch {
    // The library reads all lists that it has made.
    return false;
  }
}
