import { escapedName } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { RequestError } from "../errors.ts";

/** A login was rejected without checking its password. */
export class TooManyPasswords extends RequestError {}

interface Failures {
  count: number;
  readonly endsMs: number;
}

/**
 * Throttles password guessing. An attempt counts as failed until it succeeds, so concurrent attempts cannot
 * bypass the limit. Unknown user names are counted the same way, so a rejection does not reveal whether a
 * user exists. An attempt without an address comes from an already authenticated user and is unaffected by
 * other clients' failures. At an address from which a user has logged in before, only attempts for that user
 * count; otherwise anybody could lock the user out.
 */
export class LoginFailures {
  /** Failure counts, in order of expiry. */
  readonly #failures = new Map<string, Failures>();
  /** The (user, address) pairs of successful logins, oldest first. */
  readonly #successfulLogins = new Set<string>();

  /**
   * Counts a login attempt. @throws RequestError (UNAUTHENTICATED) with the time to wait, after too many
   * failures.
   */
  begin(user: string, address: string | undefined): void {
    const nowMs = performance.now();
    const counted = countedFor(user, address);
    const [own] = counted;
    for (const [key, max] of this.#successfulLogins.has(own[0]) ? [own] : counted) {
      const known = this.#failures.get(key);
      if (known === undefined || known.endsMs <= nowMs || known.count < max) continue;
      const seconds = Math.ceil((known.endsMs - nowMs) / 1_000);
      throw new TooManyPasswords("UNAUTHENTICATED", `too many wrong passwords: try again in ${seconds} s`);
    }
    for (const [key] of counted) this.#count(key, nowMs);
  }

  /** Resets the user's failure count. */
  succeeded(user: string, address: string | undefined): void {
    const [[own], ...others] = countedFor(user, address);
    this.#failures.delete(own);
    this.#successfulLogins.delete(own);
    this.#successfulLogins.add(own);
    const [oldest] = this.#successfulLogins;
    if (this.#successfulLogins.size > operationBounds.loginFailuresKept && oldest !== undefined)
      this.#successfulLogins.delete(oldest);
    for (const [key] of others) {
      const known = this.#failures.get(key);
      if (known !== undefined) known.count -= 1;
    }
  }

  #count(key: string, nowMs: number): void {
    const known = this.#failures.get(key);
    if (known !== undefined && known.endsMs > nowMs) {
      known.count += 1;
      return;
    }
    this.#failures.delete(key);
    this.#failures.set(key, { count: 1, endsMs: nowMs + operationBounds.loginFailuresMs });
    for (const [oldest, { endsMs }] of this.#failures) {
      if (endsMs > nowMs && this.#failures.size <= operationBounds.loginFailuresKept) break;
      this.#failures.delete(oldest);
    }
  }
}

type Counted = readonly [key: string, max: number];

function countedFor(
  name: string,
  address: string | undefined,
): readonly [own: Counted, ...others: Counted[]] {
  const user = escapedName(name);
  if (address === undefined) return [[user, operationBounds.loginFailuresMax]];
  return [
    [`${user} ${address}`, operationBounds.loginFailuresMax],
    [`${user} `, operationBounds.loginFailuresManyMax],
    [` ${address}`, operationBounds.loginFailuresManyMax],
  ];
}
