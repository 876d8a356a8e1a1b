import { operationBounds } from "../bounds.ts";
import type { LoginToken } from "./login-tokens.ts";

/**
 * A token's use is recorded only if it extends the expiry by this many milliseconds, so briefly used tokens
 * take no memory.
 */
const STEP_MS = 10_000;

/**
 * The expiry of login tokens. A renewable token expires `operationBounds.loginTtlMs` after its last use at this node.
 * As in etcd, each node tracks that in its own memory, so a request writes nothing to the log.
 */
export class TokenRenewals {
  /** Expiries in milliseconds since 1970, by signature; the earliest first. */
  readonly #expiries = new Map<string, number>();

  /** Records the use of a token whose signature is valid. Returns false if the token has expired. */
  use({ signature, expiresMs, isRenewable }: LoginToken): boolean {
    const nowMs = Date.now();
    const currentMs = this.#expiries.get(signature) ?? expiresMs;
    if (currentMs <= nowMs) return false;
    const renewedMs = nowMs + operationBounds.loginTtlMs;
    if (!isRenewable || renewedMs - currentMs < STEP_MS) return true;
    this.#expiries.delete(signature);
    this.#expiries.set(signature, renewedMs);
    const [earliest] = this.#expiries;
    if (
      earliest !== undefined &&
      (earliest[1] <= nowMs || this.#expiries.size > operationBounds.renewedTokensMax)
    ) {
      this.#expiries.delete(earliest[0]);
    }
    return true;
  }
}
