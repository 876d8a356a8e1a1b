import { readFile, stat } from "node:fs/promises";
import { decodeTextFile } from "@quorate/common/text-encoding";
import { createLocalJWKSet, errors, type JSONWebKeySet, type JWTVerifyGetKey } from "jose";
import type { Logger } from "pino";
import { bounds } from "../../bounds.js";
import { ConfigurationError } from "../../options/configuration-error.js";
import { operationBounds } from "../bounds.js";

/** The source of an issuer's keys. */
interface KeySource {
  /**
   * Key refresh intervals in milliseconds: the regular one, and the one used when a token refers to an
   * unknown key.
   */
  readonly pollMs: number;
  readonly unknownKeyPollMs: number;
  /** Returns the keys as JSON, or undefined if they have not changed since the last read. */
  read(): Promise<string | undefined>;
}

/**
 * The public keys of an issuer, kept up to date: a token is checked against keys that were read at most
 * `pollMs` ago, or the last that could be read. Tokens that name unknown keys cause a new read at most every
 * `unknownKeyPollMs`, however many there are.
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
  #refreshing: Promise<void> | undefined;

  private constructor(source: KeySource, logger: Logger) {
    this.goodMs = Math.max(source.pollMs, operationBounds.issuerKeysUnknownKeyPollMs);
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
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new ConfigurationError(`--jwt-keys: ${reason}`, { cause });
    }
    return keys;
  }

  /**
   * Looks up a token's signing key. Rejects with a `jose` error if the lookup fails, and also rejects if no
   * keys have been loaded yet.
   */
  readonly keyOf: JWTVerifyGetKey = async (header, token) => {
    if (this.#ageMs >= this.#source.pollMs) await this.#refresh();
    try {
      return await this.#known(header, token);
    } catch (error) {
      const isNew = error instanceof errors.JWKSNoMatchingKey && this.#ageMs >= this.#source.unknownKeyPollMs;
      if (!isNew) throw error;
      await this.#refresh();
      return await this.#known(header, token);
    }
  };

  get #ageMs(): number {
    return performance.now() - this.#polledAtMs;
  }

  #known(...given: Parameters<JWTVerifyGetKey>): ReturnType<JWTVerifyGetKey> {
    if (this.#keys === undefined) throw new Error("its issuer's keys have not been loaded yet");
    return this.#keys(...given);
  }

  #refresh(): Promise<void> {
    this.#refreshing ??= this.#read()
      .catch((error: unknown) => {
        const reason = error instanceof Error ? error.message : String(error);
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
    const text = await this.#source.read();
    if (text === undefined) return;
    // Throws if the text is not a key set.
    this.#keys = createLocalJWKSet(JSON.parse(text) as JSONWebKeySet);
  }
}

function fileSource(path: string): KeySource {
  let seen = "";
  return {
    pollMs: bounds.certificatesPollMs,
    unknownKeyPollMs: bounds.certificatesPollMs,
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
  const isLocal = /^(localhost|127\..*|\[::1\])$/.test(url?.hostname ?? "");
  if (url === undefined || !(url.protocol === "https:" || (url.protocol === "http:" && isLocal))) {
    throw new ConfigurationError(
      `--jwt-keys must be a file or an https URL, because anyone who can alter the keys in transit can impersonate any user; got "${given}"`,
    );
  }
  return {
    pollMs: operationBounds.issuerKeysPollMs,
    unknownKeyPollMs: operationBounds.issuerKeysUnknownKeyPollMs,
    read: async () => {
      const signal = AbortSignal.timeout(operationBounds.issuerKeysTimeoutMs);
      const response = await fetch(url, {
        signal,
        redirect: "error",
        headers: { accept: "application/json" },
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
