import { createHmac, randomBytes, scrypt, timingSafeEqual } from "node:crypto";
import type { PasswordRecord } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { RequestError } from "../errors.ts";
import { newTokenKey } from "./login-tokens.ts";

type Parameters = Pick<PasswordRecord, "cost" | "blockSize" | "parallelization">;

/** The scrypt parameters for new passwords. Existing passwords keep the parameters stored with their hash. */
const parameters: Parameters = { cost: 32_768, blockSize: 8, parallelization: 3 };

const HASH_BYTES = 32;
const SALT_BYTES = 16;

/**
 * A hash that matches no password. Used when the user has no password, so that the check takes the same time.
 */
const dummyRecord = { ...parameters, salt: "00".repeat(SALT_BYTES), hash: "00".repeat(HASH_BYTES) };

/** @throws RequestError for a password that is too short or too long to be set. */
export function checkNewPassword(password: string, bytesMin: number): void {
  const bytes = Buffer.byteLength(password);
  if (bytes >= bytesMin && bytes <= operationBounds.passwordBytesMax) return;
  throw new RequestError(
    "INVALID_ARGUMENT",
    `a password must be ${bytesMin} to ${operationBounds.passwordBytesMax} bytes long`,
  );
}

/**
 * Hashes and checks passwords off the event loop, a limited number at a time, and never while a command is
 * applied. A password that was verified once is recognized without scrypt, so that many copies of a program
 * can log in at once.
 *
 * Invariant: a guess is compared with a remembered password only after `begin` has counted it. Otherwise the
 * quick response to a right password would let a client test guesses, and cancel the slow ones uncounted.
 */
export class PasswordChecks {
  #running = 0;
  readonly #waiting: (() => void)[] = [];
  /** Makes the digests useless outside of this process. */
  readonly #key = randomBytes(HASH_BYTES);
  /** Digests of verified passwords, each with its stored hash; the oldest first. */
  readonly #verified = new Set<string>();

  /** Hashes a password and returns the record to store. May reject with OVERLOADED. */
  async recordOf(userId: string, password: string): Promise<PasswordRecord> {
    const salt = randomBytes(SALT_BYTES).toString("hex");
    const hash = await this.#runInSlot(() => hashOf(password, { ...parameters, salt }));
    const tokenKey = newTokenKey();
    return { userId, salt, hash: hash.toString("hex"), ...parameters, tokenKey };
  }

  /**
   * Returns whether the password matches the stored record, or false if there is none. Calls `begin` when the
   * check leaves the queue. May reject with OVERLOADED or with an error thrown by `begin`.
   */
  isRight(password: string, kept: PasswordRecord | undefined, begin: () => void): Promise<boolean> {
    return this.#runInSlot(async () => {
      begin();
      const { hash, ...salted } = kept ?? dummyRecord;
      const digest = createHmac("sha256", this.#key).update(`${hash} ${password}`).digest("base64");
      if (this.#verified.has(digest)) return true;
      const isSame = timingSafeEqual(await hashOf(password, salted), Buffer.from(hash, "hex"));
      if (!isSame || kept === undefined) return false;
      this.#verified.add(digest);
      const [oldest] = this.#verified;
      if (this.#verified.size > operationBounds.authNamesMax && oldest !== undefined)
        this.#verified.delete(oldest);
      return true;
    });
  }

  async #runInSlot<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.#acquireSlot();
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running -= 1;
      // Yield to the event loop, because thousands of consecutive fast checks would delay keepalives.
      else setImmediate(next);
    }
  }

  /** Waits for a free slot. A finished check passes its slot to the next waiter. */
  async #acquireSlot(): Promise<void> {
    if (this.#running < operationBounds.passwordChecksMax) {
      this.#running += 1;
      return;
    }
    if (this.#waiting.length >= operationBounds.passwordChecksWaitingMax) {
      throw new RequestError(
        "OVERLOADED",
        "too many logins are waiting for a password check: retry after a delay",
      );
    }
    await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }
}

function hashOf(
  password: string,
  { salt, cost, blockSize, parallelization }: Parameters & { readonly salt: string },
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    // Normalize the password, because different keyboards may produce different code points for the same
    // character.
    const text = password.normalize("NFKC");
    const options = { cost, blockSize, parallelization, maxmem: 256 * cost * blockSize };
    scrypt(text, Buffer.from(salt, "hex"), HASH_BYTES, options, (error, hash) => {
      if (error === null) resolve(hash);
      else reject(error);
    });
  });
}
