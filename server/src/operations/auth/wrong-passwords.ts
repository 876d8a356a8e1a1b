import { createHmac, randomBytes } from "node:crypto";
import { operationBounds } from "../bounds.ts";

/** An attempt to log in with a password. */
export interface Attempt {
  readonly user: string;
  /** Undefined if the client has already authenticated as the user. */
  readonly address: string | undefined;
  readonly password: string;
  /** Salt of the user's current password; undefined if there is none. */
  readonly salt: string | undefined;
}

/**
 * Passwords that were already rejected, by address. Trying one again reveals nothing, so it does not count as
 * a guess. Otherwise a program that still uses its user's old password would use up the attempts of everybody
 * else at that address.
 */
export class WrongPasswords {
  /** A random per-process key, which makes the digests useless outside this process. */
  readonly #key = randomBytes(32);
  readonly #known = new Set<string>();

  has(attempt: Attempt): boolean {
    return this.#known.has(this.#digestOf(attempt));
  }

  add(attempt: Attempt): void {
    this.#known.add(this.#digestOf(attempt));
    const [oldest] = this.#known;
    if (this.#known.size > operationBounds.loginFailuresKept && oldest !== undefined)
      this.#known.delete(oldest);
  }

  #digestOf({ user, address, password, salt }: Attempt): string {
    const text = JSON.stringify([user, address, salt, password]);
    return createHmac("sha256", this.#key).update(text).digest("base64");
  }
}
