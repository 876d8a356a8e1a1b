import { X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import { connectionProblem } from "#proto";
import { InvalidArgument } from "../errors/quorate-error.ts";
import { Deadline } from "../process/deadline.ts";

/** How the connections of a client are secured. */
export interface TlsOptions {
  /**
   * CA certificates (PEM) against which the servers' certificates are verified. Default: the CAs that Node.js
   * trusts.
   */
  readonly ca?: string | Uint8Array | undefined;
  /** The client's own certificate in PEM, with any intermediate certificates. Needs `key`. */
  readonly cert?: string | Uint8Array | undefined;
  /** The private key for `cert`, in PEM. */
  readonly key?: string | Uint8Array | undefined;
  /** The name that the servers' certificates must have, in place of the host of each endpoint. */
  readonly serverName?: string | undefined;
}

/**
 * Returns the current TLS settings. It declares their fields as absent, so that code that reads them from
 * `ConnectOptions.tls` compiles.
 */
export interface TlsProvider extends Partial<Record<keyof TlsOptions, never>> {
  (): TlsOptions | Promise<TlsOptions>;
}

/** TLS settings that OpenSSL has accepted. */
export interface UsableTls {
  readonly options: TlsOptions;
  readonly context: SecureContext;
}

/**
 * How long a connection waits for new settings if there are earlier ones, in milliseconds. It leaves most of
 * the dial timeout for the connection itself.
 */
const RENEWAL_WAIT_MS = 250;

/**
 * Provides a client's current TLS settings.
 *
 * Invariant: only usable settings replace usable ones. A certificate and its key are not renewed atomically,
 * and a secret store may be down, but neither may keep a session from reconnecting.
 */
export class TlsSource {
  readonly #read: TlsProvider;
  #usable: UsableTls | undefined;
  /** Why the latest call gave no usable settings; undefined if it did. */
  #failure: string | undefined = "the function has not returned a result";

  /** @throws InvalidArgument if the first settings are available at once, and are unusable. */
  constructor(given: true | TlsOptions | TlsProvider) {
    const first = typeof given === "function" ? given() : given === true ? {} : given;
    this.#read = typeof given === "function" ? given : () => this.#usable?.options ?? first;
    try {
      if (first instanceof Promise) void this.#renew(first);
      else this.#use(first);
    } catch (cause) {
      throw new InvalidArgument(`connect: options.tls: ${reasonOf(cause)}`, { cause });
    }
  }

  /** Reads the settings again. Rejects only if none have been usable yet. */
  async current(): Promise<UsableTls> {
    await new Promise<void>((resolve) => {
      const deadline = this.#usable && new Deadline(RENEWAL_WAIT_MS, resolve);
      void this.#renew(this.#read()).then(() => {
        deadline?.cancel();
        resolve();
      });
    });
    if (this.#usable === undefined) throw new Error(this.problem);
    return this.#usable;
  }

  /** Why there are no settings to connect with; undefined if there are. */
  get problem(): string | undefined {
    return this.#usable === undefined ? `options.tls: ${this.#failure}` : undefined;
  }

  /** Explains a failed connection, given the details of its gRPC status. */
  explain(details: string): string {
    if (this.problem !== undefined) return this.problem;
    const cert = this.#usable?.options.cert;
    const expiresMs = cert === undefined ? "none" : Date.parse(new X509Certificate(cert).validTo);
    const stale = this.#failure === undefined ? "" : ` (options.tls was not renewed: ${this.#failure})`;
    return `${connectionProblem(details, expiresMs)}${stale}`;
  }

  async #renew(options: TlsOptions | Promise<TlsOptions>): Promise<void> {
    try {
      this.#use(await options);
    } catch (error) {
      this.#failure = reasonOf(error);
    }
  }

  #use({ ca, cert, key, serverName }: TlsOptions): void {
    if ((cert === undefined) !== (key === undefined)) throw new Error("cert and key must be given together");
    const files = {
      ...(ca === undefined ? {} : { ca: Buffer.from(ca) }),
      ...(cert === undefined ? {} : { cert: Buffer.from(cert) }),
      ...(key === undefined ? {} : { key: Buffer.from(key) }),
    };
    const options = { ...files, serverName };
    // OpenSSL accepts a truncated file, and then trusts nobody.
    const isNewCa = this.#usable !== undefined && !isDeepStrictEqual(options.ca, this.#usable.options.ca);
    if (isNewCa && files.ca !== undefined && !isComplete(files.ca)) throw new Error("ca is incomplete");
    if (!isDeepStrictEqual(options, this.#usable?.options)) {
      this.#usable = { options, context: createSecureContext(files) };
    }
    this.#failure = undefined;
  }
}

/** Whether a PEM file has a block, and its last block has an end. */
function isComplete(pem: Buffer): boolean {
  return /-----END [A-Z0-9 ]+-----/.test(pem.toString("latin1", Math.max(0, pem.lastIndexOf("-----BEGIN"))));
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
