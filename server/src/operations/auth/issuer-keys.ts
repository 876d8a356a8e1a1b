import { readFile, stat } from "node:fs/promises";
import { createLocalJWKSet, errors, type JSONWebKeySet, type JWTVerifyGetKey } from "jose";
import type { Logger } from "pino";
import { isLoopbackHost } from "#common/loopback";
import { decodeTextFile } from "#common/text-encoding";
import { bounds } from "../../bounds.ts";
import { hashOf } from "../../node/tokens/new-token.ts";
import { ConfigurationError } from "../../options/configuration-error.ts";
import { operationBounds } from "../bounds.ts";

/** The source of an issuer's keys. */
interface KeySource {
  /** The regular refresh interval, in milliseconds. */
  readonly pollMs: number;
  /** The shortest interval between reads for a token with a new key, in milliseconds. */
  readonly newKeyPollMs: number;
  /** The same for a key that an earlier read has not found, such as a retired one. */
  readonly missingKeyPollMs: number;
  /** Returns the keys as JSON, or undefined if they have not changed since the last read. */
  read(): Promise<string | undefined>;
}

/** A token's key is unknown, and the issuer's keys have not been read since it first appeared. */
export class UnconfirmedKey extends Error {}

/**
 * The public keys of an issuer, kept up to date: a token is checked against keys that were read at most
 * `pollMs` ago, or the last that could be read. Tokens that name unknown keys cause a new read at most every
 * `newKeyPollMs`, however many there are.
 *
 * Invariant: a key counts as missing only if a read that began after its first token has not found it.
 * jose's remote key set gives that verdict without reading, and has no keys while the issuer is down.
 */
export class IssuerKeys {
  /**
   * Milliseconds for which a verified signature stays accepted. After that, its key may have been revoked.
   */
  readonly goodMs: number;
  readonly #source: KeySource;
  readonly #logger: Logger;
  #keys: JWTVerifyGetKey | undefined;
  #polledAtMs = Number.NEGATIVE_INFINITY;
  /** When the last successful read began. */
  #readBeganMs = Number.NEGATIVE_INFINITY;
  /** When each unknown key was first seen in a token, by a hash of its name. */
  readonly #sought = new Map<string, number>();
  #refreshing: Promise<void> | undefined;

  private constructor(source: KeySource, logger: Logger) {
    this.goodMs = Math.max(source.pollMs, operationBounds.issuerKeysMissingKeyPollMs);
    this.#source = source;
    this.#logger = logger;
  }

  /**
   * `place`: a path, or an https URL. @throws ConfigurationError for a file without keys, and for any other
   * URL.
   */
  static async open(place: string, logger: Logger): Promise<IssuerKeys> {
    if (/^\w+:\/\//.test(place)) {
      const followed = new IssuerKeys(urlSource(place), logger);
      // Not awaited: the node must start and serve other callers even if the issuer is down.
      void followed.#refresh();
      return followed;
    }
    const keys = new IssuerKeys(fileSource(place), logger);
    try {
      await keys.#read();
    } catch (cause) {
      throw new ConfigurationError(`--jwt-keys: ${reasonOf(cause)}`, { cause });
    }
    return keys;
  }

  /**
   * Looks up a token's signing key. Rejects with a `jose` error if the issuer has no such key, and with
   * another error if that is not known yet.
   */
  readonly keyOf: JWTVerifyGetKey = async (header, token) => {
    const lookUp = () => this.#known(header, token);
    const isStale = this.#ageMs >= this.#source.pollMs;
    if (!isStale) {
      const key = await unlessMissing(lookUp);
      if (key !== undefined) return key;
    }
    const name = hashOf(`${header.alg} ${header.kid}`);
    const firstSeenMs = this.#firstSeenMs(name);
    const isMissing = (): boolean => this.#readBeganMs >= firstSeenMs;
    const { missingKeyPollMs, newKeyPollMs } = this.#source;
    if (isStale || this.#ageMs >= (isMissing() ? missingKeyPollMs : newKeyPollMs)) await this.#refresh();
    const key = await (isMissing() ? lookUp() : unlessMissing(lookUp));
    if (key === undefined)
      throw new UnconfirmedKey("its key is unknown, and the issuer's keys have yet to be read");
    this.#sought.delete(name);
    return key;
  };

  #firstSeenMs(name: string): number {
    const atMs = this.#sought.getOrInsert(name, performance.now());
    const [oldest] = this.#sought.keys();
    if (this.#sought.size > operationBounds.issuerKeysSoughtMax && oldest !== undefined)
      this.#sought.delete(oldest);
    return atMs;
  }

  get #ageMs(): number {
    return performance.now() - this.#polledAtMs;
  }

  #known(...given: Parameters<JWTVerifyGetKey>): ReturnType<JWTVerifyGetKey> {
    if (this.#keys === undefined) throw new errors.JWKSNoMatchingKey();
    return this.#keys(...given);
  }

  #refresh(): Promise<void> {
    this.#refreshing ??= this.#read()
      .catch((error: unknown) => {
        const reason = reasonOf(error);
        const until =
          this.#keys === undefined ? "all JWTs are rejected" : "the previously loaded keys stay in use";
        this.#logger.warn({ reason }, `--jwt-keys cannot be read: until this is fixed, ${until}`);
      })
      .finally(() => {
        this.#polledAtMs = performance.now();
        this.#refreshing = undefined;
      });
    return this.#refreshing;
  }

  async #read(): Promise<void> {
    const beganMs = performance.now();
    const text = await this.#source.read();
    // Throws if the text is not a key set.
    if (text !== undefined) this.#keys = createLocalJWKSet(JSON.parse(text) as JSONWebKeySet);
    this.#readBeganMs = beganMs;
  }
}

async function unlessMissing<Key>(lookUp: () => Key | Promise<Key>): Promise<Key | undefined> {
  try {
    return await lookUp();
  } catch (error) {
    if (error instanceof errors.JWKSNoMatchingKey) return undefined;
    throw error;
  }
}

/** `fetch` reports a private CA, a redirect and an unknown host alike, and has the reason in the cause. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : `${error.message}: ${reasonOf(error.cause)}`;
}

function fileSource(path: string): KeySource {
  let seen = "";
  return {
    pollMs: bounds.certificatesPollMs,
    // Looking at an unchanged file costs less than verifying a signature.
    newKeyPollMs: 0,
    missingKeyPollMs: bounds.certificatesPollMs,
    read: async () => {
      const { mtimeMs, ino, size } = await stat(path);
      const now = `${mtimeMs} ${ino} ${size}`;
      if (now === seen) return undefined;
      const text = decodeTextFile(await readFile(path));
      seen = now;
      return text;
    },
  };
}

function urlSource(given: string): KeySource {
  const url = URL.canParse(given) ? new URL(given) : undefined;
  const isLocal = isLoopbackHost(url?.hostname ?? "");
  if (url === undefined || !(url.protocol === "https:" || (url.protocol === "http:" && isLocal))) {
    throw new ConfigurationError(
      `--jwt-keys must be a file or an https URL, because anyone who can alter the keys in transit can impersonate any user; got "${given}"`,
    );
  }
  return {
    pollMs: operationBounds.issuerKeysPollMs,
    newKeyPollMs: operationBounds.issuerKeysNewKeyPollMs,
    missingKeyPollMs: operationBounds.issuerKeysMissingKeyPollMs,
    read: async () => {
      const signal = AbortSignal.timeout(operationBounds.issuerKeysTimeoutMs);
      const response = await fetch(url, {
        signal,
        redirect: "error",
        headers: { accept: "application/json, application/jwk-set+json" },
      });
      if (!response.ok) throw new Error(`${given} responded with status ${response.status}`);
      return await textWithin(response, operationBounds.issuerKeysBytesMax);
    },
  };
}

async function textWithin(response: Response, bytesMax: number): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response.body ?? []) {
    bytes += chunk.byteLength;
    if (bytes > bytesMax) throw new Error(`the response from ${response.url} exceeds ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}
