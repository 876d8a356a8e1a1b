import { errors, jwtVerify } from "jose";
import type { Logger } from "pino";
import { hashOf } from "../../node/tokens/new-token.ts";
import type { ServerOptions } from "../../options/server-options.ts";
import { operationBounds } from "../bounds.ts";
import { RequestError } from "../errors.ts";
import type { IssuedToken, Issuer } from "./callers.ts";
import { IssuerKeys, UnconfirmedKey } from "./issuer-keys.ts";

/**
 * Only asymmetric algorithms are allowed. With HMAC or "none", anybody who knows the public keys could forge
 * a token.
 */
const algorithms = [
  ...["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"],
  ...["ES256", "ES384", "ES512", "EdDSA", "Ed25519"],
];

type IssuerOptions = Pick<
  ServerOptions,
  "jwtIssuer" | "jwtAudience" | "jwtKeys" | "jwtUserClaim" | "jwtClockSkewMs"
>;

interface Checked extends IssuedToken {
  readonly checkedAtMs: number;
}

/**
 * Verifies JWTs that an external issuer, such as an OpenID Connect provider, signs for the cluster's users.
 */
export class IssuedTokens implements Issuer {
  readonly #options: IssuerOptions;
  readonly #keys: IssuerKeys;
  /**
   * Verified tokens, keyed by SHA-256. They are cached because verifying a signature takes longer than most
   * calls.
   */
  readonly #checked = new Map<string, Checked>();

  private constructor(options: IssuerOptions, keys: IssuerKeys) {
    this.#options = options;
    this.#keys = keys;
  }

  /** @throws ConfigurationError as `IssuerKeys.open` does. */
  static async open(options: IssuerOptions, logger: Logger): Promise<IssuedTokens> {
    return new IssuedTokens(options, await IssuerKeys.open(options.jwtKeys, logger));
  }

  known(token: string): IssuedToken | undefined {
    const checked = this.#checked.get(hashOf(token));
    if (checked === undefined || checked.expiresMs <= Date.now()) return undefined;
    return performance.now() - checked.checkedAtMs < this.#keys.goodMs ? checked : undefined;
  }

  async check(token: string): Promise<void> {
    try {
      await this.#verify(token);
    } catch (error) {
      if (error instanceof errors.JOSEError) throw rejectionOf(error);
      throw new RequestError("UNAVAILABLE", `cannot verify a token: ${String(error)}`);
    }
  }

  async #verify(token: string): Promise<void> {
    const { jwtIssuer: issuer, jwtAudience: audience, jwtUserClaim: claim, jwtClockSkewMs } = this.#options;
    const { payload } = await jwtVerify(token, this.#keys.keyOf, {
      issuer,
      audience,
      algorithms,
      clockTolerance: jwtClockSkewMs / 1_000,
      requiredClaims: ["exp", claim],
    });
    const user = payload[claim];
    if (typeof user !== "string") throw new errors.JWTInvalid(`its "${claim}" claim is not a string`);
    this.#cache(token, user, (payload.exp ?? 0) * 1_000 + jwtClockSkewMs);
  }

  /**
   * Periodically re-verifies the signature of an open stream's token, as for unary calls. The signing key may
   * be revoked in the meantime, and the token's expiry is no protection because an attacker with the key
   * could choose it.
   */
  trackValidity(token: string, { expiresMs }: IssuedToken): () => boolean {
    let isStillValid = true;
    let polledAtMs = performance.now();
    return () => {
      if (
        isStillValid &&
        performance.now() - polledAtMs >= this.#keys.goodMs &&
        this.known(token) === undefined
      ) {
        polledAtMs = performance.now();
        this.#verify(token).catch((error: unknown) => {
          // The token's key was known before, so if it is unknown now, it has been revoked.
          isStillValid = !(error instanceof errors.JOSEError || error instanceof UnconfirmedKey);
        });
      }
      return isStillValid && Date.now() < expiresMs;
    };
  }

  #cache(token: string, user: string, expiresMs: number): void {
    const hash = hashOf(token);
    this.#checked.delete(hash);
    this.#checked.set(hash, { user, expiresMs, checkedAtMs: performance.now() });
    const [oldest] = this.#checked.keys();
    if (this.#checked.size > operationBounds.issuedTokensKept && oldest !== undefined)
      this.#checked.delete(oldest);
  }
}

function rejectionOf(error: errors.JOSEError): RequestError {
  const why = error instanceof errors.JWTExpired ? "it has expired" : error.message;
  return new RequestError("UNAUTHENTICATED", `invalid token: ${why}`);
}
