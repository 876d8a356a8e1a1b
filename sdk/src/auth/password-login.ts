import { AuthService, grpcServiceDefinition, type LoginRequest, type LoginResponse } from "#proto";
import { bounds } from "../bounds.ts";
import { type UnaryCall, UnaryRunner } from "../calls/unary-runner.ts";
import type { Connections } from "../connection/connections.ts";
import { traffic } from "../connection/traffic.ts";
import type { TokenSource } from "../endpoints/bearer.ts";
import type { ClientOptions } from "../options/options.ts";

/** A token obtained with a password. */
export interface GivenToken {
  /** "" while authentication is off. */
  readonly token: string;
  /** The token's lifetime in milliseconds; 0 if there is no token. */
  readonly ttlMs: number;
}

interface Known extends GivenToken {
  renewAtMs: number;
  readonly endsAtMs: number;
}

/**
 * Obtains and refreshes tokens with a password. It requests a new token halfway through the current one's
 * lifetime, while calls keep using the current one.
 */
export class PasswordLogin implements TokenSource {
  readonly #requestToken: (last: string) => Promise<GivenToken>;
  #known: Known | undefined;
  #pendingLogin: Promise<string> | undefined;

  /**
   * `requestToken` receives the previous token, or "". Presenting it exempts the client from a lockout caused
   * by other clients' wrong passwords.
   */
  constructor(requestToken: (last: string) => Promise<GivenToken>) {
    this.#requestToken = requestToken;
  }

  token(): string | Promise<string> {
    // Use the wall clock, since the monotonic clock stops while the machine is suspended.
    const nowMs = Date.now();
    const known = this.#known;
    if (known === undefined || nowMs >= known.endsAtMs) return this.#next();
    if (nowMs >= known.renewAtMs) {
      known.renewAtMs = nowMs + bounds.loginRetryMs;
      this.#next().catch(() => undefined);
    }
    return known.token;
  }

  rejected(token: string): void {
    if (this.#known?.token === token) this.#known = undefined;
  }

  #next(): Promise<string> {
    this.#pendingLogin ??= this.#login().finally(() => {
      this.#pendingLogin = undefined;
    });
    return this.#pendingLogin;
  }

  async #login(): Promise<string> {
    const requestedAtMs = Date.now();
    const given = await this.#requestToken(this.#known?.token ?? "");
    // Without a token, calls succeed until authentication is turned on.
    const ttlMs = given.token === "" ? Number.POSITIVE_INFINITY : given.ttlMs;
    this.#known = { ...given, renewAtMs: requestedAtMs + ttlMs / 2, endsAtMs: requestedAtMs + ttlMs };
    return given.token;
  }
}

/**
 * Builds a login request for a token valid for `ttlMs` milliseconds. A TTL of 0 selects the server's default.
 */
export function loginCall(
  user: string,
  password: string,
  ttlMs: number,
): UnaryCall<LoginRequest, LoginResponse> {
  const request = {
    ...({ $typeName: "quorate.v1.LoginRequest", user, password } as const),
    ttlMs: BigInt(Math.ceil(ttlMs)),
  };
  const { login: method } = grpcServiceDefinition(AuthService);
  return { method, request, mutation: false, expensive: true, hasSecret: true };
}

/** Exchanges a password for a token at any available node. `last` is the previous token, or "". */
export async function fetchToken(
  connections: Connections,
  options: ClientOptions,
  user: string,
  password: string,
  last: string,
): Promise<GivenToken> {
  const runner = new UnaryRunner(connections, options, () => undefined);
  const call = { ...loginCall(user, password, 0), unbound: true, token: last, traffic: traffic.background };
  const { token, ttlMs } = await runner.call(call, { timeoutMs: options.connectTimeoutMs });
  return { token, ttlMs: Number(ttlMs) };
}
