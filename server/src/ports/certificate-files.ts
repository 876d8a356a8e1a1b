import { constants, X509Certificate } from "node:crypto";
import { readFile, stat } from "node:fs/promises";
import {
  createSecureContext,
  type PeerCertificate,
  type SecureContextOptions,
  type SecureVersion,
} from "node:tls";
import type { Logger } from "pino";
import { authorityExpiry, certificatesOf, expiryOf } from "#common/certificate-expiry";
import { type PemKind, pemOf } from "#common/pem";
import { bounds } from "../bounds.ts";
import { ConfigurationError, NotThereYet } from "../options/configuration-error.ts";
import { portBounds } from "./bounds.ts";
import { RevocationLists } from "./revocation-lists.ts";

/** The files of a port: its certificate, its key, the CAs that it trusts, and their revocation lists. */
type PemFile = "cert" | "key" | "ca" | "crl";

const contents: Readonly<Record<PemFile, PemKind>> = {
  cert: "certificate",
  key: "private key",
  ca: "certificate",
  crl: "revocation list",
};

/** Paths of a port's certificates in PEM, "" for none. */
export interface CertificatePaths {
  /** The server's own certificate, with any intermediate ones. */
  readonly cert: string;
  readonly key: string;
  /** The authorities that may sign the certificates of callers, and of servers that are dialled. */
  readonly ca: string;
  /** The revocation lists of these authorities. */
  readonly crl: string;
}

/** A consistent snapshot of a port's certificate files. */
export interface Certificates {
  /** The TLS context for both incoming and outgoing connections. */
  readonly context: SecureContextOptions;
  /** The port's own certificate, as callers see it. */
  readonly own: PeerCertificate;
  readonly revocations: RevocationLists;
  /**
   * When the port's own certificate, an intermediate one or the CA in use expires, whichever is first, in
   * milliseconds since 1970.
   */
  readonly expiresMs: number;
  /** The file with that certificate. */
  readonly expiring: "cert" | "ca";
}

/** The status of a port's TLS files, besides their expiry. Fields that do not apply are absent. */
export interface FilesCondition {
  /** Set if the port has revocation lists, but none is from a trusted CA. */
  readonly foreignRevocationLists?: true;
  /** Number of revoked certificates. Set only if the port requires client certificates. */
  readonly revoked?: number;
  /** Why the files cannot be used as they are now. */
  readonly filesProblem?: string;
}

/** Consecutive failed reloads after which the mismatch of the files is logged. */
const FAILED_RELOADS_BEFORE_WARNING = 4;

const DAY_MS = 86_400_000;

const kinds = ["cert", "key", "ca", "crl"] as const satisfies readonly PemFile[];
/** The files' contents in PEM, "" for those that are not given. */
type Texts = Readonly<Record<PemFile, string>>;

/**
 * Watches a port's certificate files. New contents take effect atomically, once the files are consistent with
 * each other.
 */
export class CertificateFiles {
  /** Prefix of the port's options. */
  readonly flags: string;
  readonly #paths: CertificatePaths;
  readonly #minVersion: SecureVersion;
  readonly #logger: Logger;
  readonly #listeners = new Set<() => void>();
  #texts: Texts;
  #read: Certificates;
  /** Which versions of the files were read last; undefined if they must be read again. */
  #seen: string | undefined;
  /** The number of consecutive failed reloads. */
  #failedReloads = 0;
  /** Why the last reload failed. */
  #reloadError = "";
  #warnedMs = 0;
  #hasLoggedExpiry = false;
  #timer: NodeJS.Timeout | undefined;

  private constructor(
    paths: CertificatePaths,
    flags: string,
    minVersion: SecureVersion,
    logger: Logger,
    texts: Texts,
  ) {
    this.#paths = paths;
    this.flags = flags;
    this.#minVersion = minVersion;
    this.#logger = logger;
    this.#texts = texts;
    this.#read = this.#certificatesOf(texts);
    this.#warnOfForeignLists();
  }

  /** @throws ConfigurationError if a file is missing, unreadable or inconsistent with the others. */
  static async open(
    paths: CertificatePaths,
    flags: string,
    minVersion: SecureVersion,
    logger: Logger,
  ): Promise<CertificateFiles> {
    return new CertificateFiles(paths, flags, minVersion, logger, await textsOf(paths, flags));
  }

  /** The last consistent contents of the files. */
  get current(): Certificates {
    return this.#read;
  }

  /** Whether callers need a certificate. */
  get requiresClientCertificate(): boolean {
    return this.#paths.ca !== "";
  }

  get condition(): FilesCondition {
    const { areForeign, count } = this.#read.revocations;
    return {
      ...(areForeign ? { foreignRevocationLists: true } : {}),
      ...(this.requiresClientCertificate ? { revoked: count } : {}),
      ...(this.#failedReloads >= FAILED_RELOADS_BEFORE_WARNING ? { filesProblem: this.#reloadError } : {}),
    };
  }

  /** Polls the files, and calls `changed` whenever their contents change. */
  follow(changed: () => void): void {
    this.#listeners.add(changed);
    this.#timer ??= setTimeout(() => this.#poll(), bounds.certificatesPollMs).unref();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#listeners.clear();
  }

  async #poll(): Promise<void> {
    try {
      await this.#refresh();
      this.#failedReloads = 0;
    } catch (error) {
      // The files are replaced one at a time, so the mismatch may be temporary.
      this.#failedReloads += 1;
      this.#reloadError = reasonOf(error);
      if (this.#failedReloads === FAILED_RELOADS_BEFORE_WARNING) {
        this.#logger.warn(
          { problem: this.#reloadError },
          "the new certificates cannot be used: the old ones stay in use",
        );
      }
    }
    this.#warnOfExpiry();
    if (this.#listeners.size > 0) {
      this.#timer = setTimeout(() => this.#poll(), bounds.certificatesPollMs).unref();
    }
  }

  /** Logs a daily warning as the certificate's expiry approaches, and another when it expires. */
  #warnOfExpiry(): void {
    const nowMs = Date.now();
    const leftMs = this.#read.expiresMs - nowMs;
    const hasExpired = leftMs <= 0;
    const isNewlyExpired = hasExpired && !this.#hasLoggedExpiry;
    if (leftMs > portBounds.certificateExpiryWarnedMs || (nowMs - this.#warnedMs < DAY_MS && !isNewlyExpired))
      return;
    this.#warnedMs = nowMs;
    this.#hasLoggedExpiry = hasExpired;
    const until = new Date(this.#read.expiresMs).toISOString();
    const days = Math.floor(leftMs / DAY_MS);
    const file = this.#paths[this.#read.expiring];
    if (!hasExpired) this.#logger.warn({ file, until, days }, "a certificate expires soon: replace it");
    else
      this.#logger.error({ file, until }, "a certificate has expired: connections fail until it is replaced");
  }

  /** Only a warning: the lists may belong to intermediate CAs that only clients send. */
  #warnOfForeignLists(): void {
    if (!this.#read.revocations.areForeign) return;
    const { crl, ca } = this.#paths;
    this.#logger.warn(
      { file: crl, authorities: ca },
      `${this.flags}-crl has no list from a CA in ${this.flags}-ca, so it revokes no certificate that those CAs signed`,
    );
  }

  async #refresh(): Promise<void> {
    const changes = await changesOf(this.#paths);
    if (changes !== undefined && changes === this.#seen) return;
    const texts = await textsOf(this.#paths, this.flags);
    if (kinds.some((kind) => texts[kind] !== this.#texts[kind])) {
      this.#read = this.#certificatesOf(texts);
      this.#texts = texts;
      this.#warnedMs = 0;
      this.#logger.info({ files: this.flags }, "certificates were replaced");
      this.#warnOfForeignLists();
      for (const changed of [...this.#listeners]) changed();
    }
    this.#seen = changes;
  }

  #certificatesOf({ cert, key, ca, crl }: Texts): Certificates {
    const { flags } = this;
    const minVersion = this.#minVersion;
    // A resumed TLS session does not send the issuers of its certificate again, and one of those may have
    // been revoked since.
    const secureOptions = constants.SSL_OP_NO_TICKET;
    const context = { cert, key, minVersion, secureOptions, ...(ca === "" ? {} : { ca }) };
    try {
      createSecureContext(context);
    } catch (cause) {
      throw new ConfigurationError(`${flags}-cert, -key and -ca do not match: ${reasonOf(cause)}`, {
        cause,
      });
    }
    try {
      const [chain, trusted] = [certificatesOf(cert), certificatesOf(ca)];
      const [ownMs, caMs] = [Math.min(...chain.map(expiryOf)), authorityExpiry(trusted, chain)];
      return {
        context,
        own: new X509Certificate(cert).toLegacyObject(),
        revocations: new RevocationLists(crl, trusted),
        expiresMs: Math.min(ownMs, caMs),
        expiring: caMs < ownMs ? "ca" : "cert",
      };
    } catch (cause) {
      throw new ConfigurationError(`${flags}-crl: ${this.#paths.crl}: ${reasonOf(cause)}`, { cause });
    }
  }
}

async function textsOf(paths: CertificatePaths, flags: string): Promise<Texts> {
  const read = async (kind: PemFile): Promise<string> => {
    const path = paths[kind];
    if (path === "") return "";
    const bytes = await readFile(path).catch((cause: NodeJS.ErrnoException) => {
      const Problem = cause.code === "ENOENT" ? NotThereYet : ConfigurationError;
      throw new Problem(`${flags}-${kind}: ${reasonOf(cause)}`, { cause });
    });
    try {
      return pemOf(bytes, contents[kind]);
    } catch (cause) {
      throw new ConfigurationError(`${flags}-${kind}: ${path}: ${reasonOf(cause)}`, { cause });
    }
  };
  const [cert, key, ca, crl] = await Promise.all([read("cert"), read("key"), read("ca"), read("crl")]);
  return { cert, key, ca, crl };
}

/**
 * Returns a fingerprint of the files' current versions. Returns undefined if a file has only just changed,
 * because it could change again without getting a new timestamp.
 */
async function changesOf(paths: CertificatePaths): Promise<string | undefined> {
  const given = kinds.map((kind) => paths[kind]).filter((path) => path !== "");
  const found = await Promise.all(given.map((path) => stat(path)));
  if (found.some(({ ctimeMs }) => Math.abs(Date.now() - ctimeMs) < bounds.certificatesPollMs))
    return undefined;
  return found.map(({ ino, size, ctimeMs }) => `${ino} ${size} ${ctimeMs}`).join();
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
