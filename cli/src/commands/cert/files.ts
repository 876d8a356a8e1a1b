import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { certificatesOf } from "#common/certificate-expiry";
import { makeDirectory } from "#common/make-directory";
import { shellWord } from "#common/shell-word";
import { syncPath } from "#common/sync-path";
import type { Options } from "../../arguments/option.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { ignoreSecret } from "../../files/git-ignore.ts";
import { readPem } from "../../files/pem.ts";
import type { Terminal } from "../../terminal.ts";
import { ADMIN_FOLDER } from "../init/layout.ts";
import { DAY_MS, type Issued } from "./authority.ts";

/** The names of the two authorities: one signs the certificates of clients, the other those of nodes. */
export const authorities = { clients: "ca", peers: "peer-ca" } as const;

/** Options of commands that make certificates. */
export const certificateOptions = {
  dir: {
    type: "string",
    value: "FOLDER",
    default: "certs",
    completes: "file",
    describe: "Directory for certificates and keys",
  },
  force: { type: "boolean", describe: "Overwrite an existing certificate" },
} as const satisfies Options;

/** The maximum validity period, in days. Other programs may misread later expiry dates. */
const DAYS_MAX = 36_500;

/** Parses the validity of a certificate, in days. @throws CommandFailure (usage). */
export function readDays(text: string): number {
  const days = wholeNumber("days", text, 1) ?? 1;
  if (days <= DAYS_MAX) return days;
  throw new CommandFailure(exitCode.usage, `--days: ${text} is more than ${DAYS_MAX}`);
}

/**
 * Writes NAME.crt, and NAME.key readable only by its owner, and returns their paths. `force` overwrites
 * existing files.
 *
 * @throws CommandFailure (usage), without writing anything, when a file already exists. Even `force` does not
 * overwrite a certificate with a different subject, since a node may be named "ca".
 */
export function writeIssued(
  dir: string,
  name: string,
  { cert, key }: Issued,
  force: boolean,
): { readonly cert: string; readonly key: string } {
  const paths = { cert: join(dir, `${name}.crt`), key: join(dir, `${name}.key`) };
  const made = new X509Certificate(cert);
  const owner = certificateIn(paths.cert)?.subject;
  if (!made.ca && owner !== undefined && owner !== made.subject) {
    throw new CommandFailure(
      exitCode.usage,
      `${paths.cert} is the certificate of ${owner.replace(/^CN=/, "")}: choose another name`,
    );
  }
  if (!force && (existsSync(paths.cert) || existsSync(paths.key))) {
    const message = `${paths.cert} or its key already exists; --force replaces it`;
    throw new CommandFailure(exitCode.usage, message);
  }
  try {
    makeDirectory(dir);
    writeFileSync(paths.key, key, { mode: 0o600 });
    ignoreSecret(paths.key);
    writeFileSync(paths.cert, cert);
    for (const path of [paths.key, paths.cert, dir]) syncPath(path);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.usage, reason, { cause });
  }
  return paths;
}

/** The certificate in a file; undefined if the file has none. */
export function certificateIn(file: string): X509Certificate | undefined {
  try {
    return readCertificate(file);
  } catch {
    return undefined;
  }
}

/** Reads all certificates in a file; none if it does not exist. @throws CommandFailure (usage). */
export function certificatesIn(file: string): X509Certificate[] {
  if (!existsSync(file)) return [];
  const text = readPem(file, "certificate");
  return parsed(file, () => certificatesOf(text));
}

/** Reads those of the files that have a certificate of this node or client. */
export function certificatesFor(name: string, files: readonly string[]): X509Certificate[] {
  return files.flatMap((file) => certificateIn(file) ?? []).filter(({ subject }) => subject === `CN=${name}`);
}

/** Reads a CA created by `cert init`. @throws CommandFailure (usage). */
export function readAuthority(dir: string, name: string): Issued {
  const paths = { cert: join(dir, `${name}.crt`), key: join(dir, `${name}.key`) };
  if (!existsSync(paths.cert)) {
    const message = `there is no ${paths.cert}: ${adviceWithoutAuthority(dir)}`;
    throw new CommandFailure(exitCode.usage, message);
  }
  // Do not suggest `cert init`: a new CA would invalidate every certificate that this one has signed.
  if (!existsSync(paths.key)) {
    const message = `there is no ${paths.key}: run this command on the machine where the CA's key is kept`;
    throw new CommandFailure(exitCode.usage, message);
  }
  const certificate = readCertificate(paths.cert);
  const text = readPem(paths.key, "private key");
  const key = parsed(paths.key, () => createPrivateKey(text));
  if (!certificate.checkPrivateKey(key)) {
    throw new CommandFailure(exitCode.usage, `${paths.key} is not the key of ${paths.cert}`);
  }
  if (key.asymmetricKeyDetails?.namedCurve !== "prime256v1") {
    const message = `${paths.key} is not an ECDSA P-256 key like those from \`quorate cert init\`: sign with the program that created it`;
    throw new CommandFailure(exitCode.usage, message);
  }
  return { cert: certificate.toString(), key: key.export({ type: "pkcs8", format: "pem" }).toString() };
}

/** @throws CommandFailure (usage) unless both CAs in `dir` can sign. */
export function checkAuthorities(dir: string): void {
  for (const name of Object.values(authorities)) readAuthority(dir, name);
}

function adviceWithoutAuthority(dir: string): string {
  if (basename(resolve(dir)) === ADMIN_FOLDER) {
    return "check --dir, and run this command where the folders from `quorate init` are kept. If this one is lost, see `quorate runbook lost-admin-folder`";
  }
  const inside = join(dir, ADMIN_FOLDER);
  if (existsSync(join(inside, `${authorities.clients}.crt`))) return `pass --dir ${shellWord(inside)}`;
  return `for a cluster from \`quorate init\`, pass its folder ${ADMIN_FOLDER}, as in --dir cluster/admin. For a new cluster, \`quorate cert init --dir ${shellWord(dir)}\` creates the CAs`;
}

/**
 * Warns if the CA expires more than a day before the new certificate. Nodes and `cert show` report only the
 * certificate's own expiry.
 */
export function warnIfOutlived(authorityFile: string, days: number, terminal: Terminal): void {
  const until = new Date(readCertificate(authorityFile).validTo);
  if (until.getTime() >= Date.now() + (days - 1) * DAY_MS) return;
  terminal.error(
    `quorate: ${authorityFile} expires at ${until.toISOString()}, so the certificates that it signs are valid only until then, regardless of --days. To replace a CA, see \`quorate runbook replace-ca\``,
  );
}

/** Reads the first certificate in a file. @throws CommandFailure (usage). */
export function readCertificate(file: string): X509Certificate {
  const text = readPem(file, "certificate");
  return parsed(file, () => new X509Certificate(text));
}

/** Reads a file and parses it with `parse`. @throws CommandFailure (usage) on failure. */
export function parsed<Value>(file: string, parse: () => Value): Value {
  try {
    return parse();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.usage, `${file} is damaged: ${reason}`, { cause });
  }
}
