import { isLoopbackHost } from "#common/loopback";
import { bounds } from "../../bounds.ts";
import { noQuorum } from "../../node/failure.ts";
import type { Node } from "../../node/node.ts";
import { hashOf } from "../../node/tokens/new-token.ts";
import { operationBounds } from "../bounds.ts";
import { errorOf, type Problem, problemOf, RequestError } from "../errors.ts";
import { addressOf, type LimiterBounds, Limiters } from "../limits/limiters.ts";
import { type Credentials, withCachedCertificate } from "./credentials.ts";
import { isEnded, isValid, readLoginToken } from "./login-tokens.ts";
import { TokenRenewals } from "./token-renewals.ts";

/** The identity of a caller. */
export interface Caller {
  /** Name of the user; "" for none. */
  readonly user: string;
  /**
   * SHA-256 hash of a token stored in the cluster. Undefined for other credentials and for anonymous callers.
   */
  readonly tokenHash: string | undefined;
  /**
   * Whether a stream that was opened with this caller's login token or JWT may stay open. Absent for other
   * credentials.
   */
  readonly isStillValid?: () => boolean;
  /**
   * Identifies the caller again from the current state. Set for a stream that presented credentials but is
   * treated as anonymous.
   */
  readonly identifyAgain?: () => Caller | RequestError;
  /**
   * Set for a user whom a lagging node has admitted. Returns why the current state rejects the credentials, if
   * it does. Whatever waits for a later state must call it before it uses that state.
   */
  readonly recheck?: () => RequestError | undefined;
  /** host:port of the client of a stream. */
  readonly address?: string;
  /** The name that the client reports for itself. It proves nothing. */
  readonly application?: string;
}

/** A caller without credentials, or one that needs none. */
export const nobody: Caller = { user: "", tokenHash: undefined };

export function isCaller(found: Caller | Problem): found is Caller {
  return "user" in found;
}

/** The error for a caller that was treated as anonymous because this node did not know the user yet. */
const identifiedTooLate = new RequestError(
  "UNAVAILABLE",
  "this node could not identify the caller when the call arrived: retry it",
);

/** The error for a call without credentials while authentication is on. */
export const unidentified = new RequestError(
  "UNAUTHENTICATED",
  "this cluster requires authentication: pass a token, or a client certificate that names a user",
);

/** The error for a call that arrives before `--root-token-file` has taken effect. */
const notSecuredYet = new RequestError(
  "UNAVAILABLE",
  "this node is turning authentication on (--root-token-file): retry once it is ready",
);

/** The error for a call from another machine that only `--insecure` would admit. Other nodes may serve it. */
export const onlyOwnMachine = new RequestError(
  "UNAVAILABLE",
  "authentication is off, so this node serves only its own machine: run `quorate auth enable` there, or restart the node with --insecure to let everybody in. `quorate init` prepares a secure cluster",
);

/** Ends a stream that was opened without credentials while authentication was off. */
export const enabledMeanwhile = new RequestError(
  "UNAUTHENTICATED",
  "authentication has been enabled: reconnect with credentials",
);

/** The token and the certificate belong to different users. A new token does not help. */
export class DifferentUsers extends RequestError {
  constructor(tokenUser: string, certificateUser: string) {
    super(
      "UNAUTHENTICATED",
      `the token and the certificate identify different users: the token belongs to ${tokenUser}, and the certificate to ${certificateUser}. Connect with a certificate for ${tokenUser} (\`quorate cert client ${tokenUser}\`), with one that names no user, or without the token`,
    );
  }
}

/** The node interface needed to identify callers. */
export type IdentifyingNode = Pick<Node, "machine" | "read" | "freshness">;

/** The contents of a token that an external issuer signed. */
export interface IssuedToken {
  readonly user: string;
  /** Milliseconds since 1970. */
  readonly expiresMs: number;
}

/** Verifies tokens that an external issuer signs for users. */
export interface Issuer {
  /** Returns the contents of a recently verified token, or undefined if it must be verified first. */
  known(token: string): IssuedToken | undefined;
  /** Verifies a token and caches it for `known`. Rejects with a RequestError that gives the reason. */
  check(token: string): Promise<void>;
  /**
   * Returns a function that reports whether the token used to open a stream was still valid at its last
   * check.
   */
  trackValidity(token: string, issued: IssuedToken): () => boolean;
}

/** The state of `--root-token-file`. */
export interface RootToken {
  /** Whether authentication is off, and may have to be turned on before the node serves anyone. */
  readonly isPending: boolean;
  /** What an operator must put right before authentication can be turned on, if anything. */
  readonly obstacle: string | undefined;
  /** Whether a token is the one in the file. */
  matches(token: string | undefined): boolean;
}

/** What a caller is identified for: a single call that changes nothing, a change, or a stream. */
export type Purpose = "read" | "change" | "stream";

/** How callers are identified and limited. */
export interface CallerSettings {
  readonly limits?: LimiterBounds;
  readonly issuer?: Issuer | undefined;
  readonly rootToken?: RootToken | undefined;
  /** Whether other machines are served only while authentication is on. */
  readonly needsAuthentication?: boolean;
}

/** Matches a JWT (three base64url parts). The cluster's own tokens never match. */
const issuedForm = /^[\w-]+\.[\w-]+\.[\w-]*$/;

const unlimited: LimiterBounds = { userRequestsPerSecondMax: 0, userRequestsInFlightMax: 0 };

/** Identifies callers by their token or, failing that, by the name in their client certificate. */
export class Callers {
  /** The limits of each caller. */
  readonly limiters: Limiters;
  /** Undefined without `--root-token-file`. */
  readonly rootToken: RootToken | undefined;
  readonly #node: IdentifyingNode;
  readonly #issuer: Issuer | undefined;
  readonly #needsAuthentication: boolean;
  readonly #renewals = new TokenRenewals();
  readonly #streamRechecks = new Set<() => void>();
  /** The streams that wait for their recheck, in order. */
  readonly #due = new Set<() => void>();
  #rechecks: NodeJS.Timeout | undefined;
  #seenStamp: symbol | undefined;
  #isRechecking = false;

  constructor(node: IdentifyingNode, settings: CallerSettings = {}) {
    const { limits = unlimited, issuer, rootToken, needsAuthentication = false } = settings;
    this.#needsAuthentication = needsAuthentication;
    this.rootToken = rootToken;
    this.#node = node;
    this.#issuer = issuer;
    this.limiters = new Limiters(limits, node);
  }

  /**
   * Whether authentication is about to be turned on. Until then, the root token may read, and that is all.
   */
  get awaitsAdministrator(): boolean {
    return this.rootToken?.isPending === true;
  }

  /** Whether the node turns other machines away, because authentication is off without `--insecure`. */
  get servesOnlyOwnMachine(): boolean {
    return this.#needsAuthentication && !this.#node.machine.auth.isOn && !this.awaitsAdministrator;
  }

  /** Why the node is not ready for clients although it has caught up; undefined if it is. */
  get unreadyReason(): string | undefined {
    if (this.awaitsAdministrator) return this.rootToken?.obstacle ?? "turning authentication on";
    return this.servesOnlyOwnMachine ? onlyOwnMachine.message : undefined;
  }

  /** Returns the error for a client at this host:port if the node turns it away, whatever its credentials. */
  checkAddress(address: string): RequestError | undefined {
    return this.servesOnlyOwnMachine && !isLoopbackHost(addressOf(address)) ? onlyOwnMachine : undefined;
  }

  /**
   * For the calls that need no credentials, but answer or act according to whether authentication is on:
   * returns why this node must not serve one to the client at this host:port now.
   */
  checkOpenCall(address: string): RequestError | undefined {
    if (this.#node.freshness.isJoining) return errorOf(noQuorum);
    return this.awaitsAdministrator ? notSecuredYet : this.checkAddress(address);
  }

  /**
   * Calls `done` once, with the caller or the reason for rejecting the call. The certificate is read
   * synchronously. A stream with unknown credentials is treated as anonymous only
   * after this node has confirmed that its state is current.
   */
  identify(
    credentials: Credentials,
    done: (caller: Caller | Problem) => void,
    purpose: Purpose = "change",
  ): void {
    const presented = withCachedCertificate(credentials);
    // The administrator must be able to diagnose a cluster that does not form. A change could add a user, and
    // a stream could carry changes.
    if (purpose === "read" && this.awaitsAdministrator && this.rootToken?.matches(presented.token)) {
      done(nobody);
      return;
    }
    const isStream = purpose === "stream";
    const token = this.#issuer === undefined ? undefined : presented.token;
    if (token === undefined || !issuedForm.test(token) || !this.#node.machine.auth.isOn) {
      this.#identify(presented, done, isStream);
    } else if (this.#issuer?.known(token) !== undefined) this.#identify(presented, done, isStream);
    else {
      presented.certificateName();
      this.#issuer?.check(token).then(
        () => this.#identify(presented, done, isStream),
        (thrown: unknown) => done(problemOf(thrown)),
      );
    }
  }

  /**
   * Identifies the caller of an RPC that needs no authentication, using only local state. Returns `nobody` if
   * the caller is unknown.
   */
  async recognize(credentials: Credentials): Promise<Caller> {
    const presented = withCachedCertificate(credentials);
    const token = this.#issuer === undefined ? undefined : presented.token;
    if (token !== undefined && issuedForm.test(token) && this.#issuer?.known(token) === undefined) {
      presented.certificateName();
      await this.#issuer?.check(token).catch(() => undefined);
    }
    const found = this.#find(presented);
    return found instanceof RequestError ? nobody : found;
  }

  #identify(presented: Credentials, done: (caller: Caller | Problem) => void, isStream: boolean): void {
    const find = (): Caller | RequestError => this.#find(presented);
    const found = find();
    const isUnrecognized = isStream && found === nobody && hasCredentials(presented);
    if (!(found instanceof RequestError) && !isUnrecognized) {
      done(found);
      return;
    }
    // This node may lag, and not know yet of the token, or that authentication is on.
    this.#node.read((failure) => {
      const caller = failure ?? find();
      done(caller === nobody ? { ...nobody, identifyAgain: find } : caller);
    });
  }

  /**
   * Returns the error for a call that was rejected as anonymous but whose caller can now be identified,
   * because this node has since learned of the user or that authentication is on. Returns undefined if the
   * caller is still unknown.
   */
  problemOfAnonymous(credentials: Credentials): RequestError | undefined {
    return hasCredentials(credentials) && this.#find(credentials) !== nobody ? identifiedTooLate : undefined;
  }

  #find({ token, certificateName }: Credentials): Caller | RequestError {
    const { auth } = this.#node.machine;
    if (this.awaitsAdministrator) return notSecuredYet;
    if (!auth.isOn && !auth.hasUsers) return nobody;
    const named = certificateName();
    const certified = named !== undefined && auth.person(named) !== undefined ? named : undefined;
    const byCertificate = certified === undefined ? undefined : { user: certified, tokenHash: undefined };
    const caller = token === undefined ? undefined : this.#bearer(token);
    // Callers are identified while authentication is off, too, so that their open streams can continue once
    // it is turned on.
    if (!auth.isOn) return caller ?? byCertificate ?? nobody;
    if (token === undefined) {
      if (byCertificate !== undefined) return byCertificate;
      return unidentified;
    }
    if (caller === undefined) {
      return new RequestError(
        "UNAUTHENTICATED",
        "invalid token: unknown, revoked or expired, or its user does not exist",
      );
    }
    if (certified !== undefined && certified !== caller.user) {
      return new DifferentUsers(caller.user, certified);
    }
    return caller;
  }

  #bearer(token: string): Caller | undefined {
    const issuer = this.#issuer;
    const issued = issuer?.known(token);
    if (issuer !== undefined && issued !== undefined) {
      const { user } = issued;
      const isStillValid = issuer.trackValidity(token, issued);
      return this.#node.machine.auth.person(user) && { user, tokenHash: undefined, isStillValid };
    }
    const login = readLoginToken(token);
    if (login === undefined) return this.#ownerOf(hashOf(token));
    const { user } = login;
    const password = this.#node.machine.auth.password(user);
    if (password === undefined || !isValid(login, password) || !this.#renewals.use(login)) return undefined;
    // A stream that was opened with a login token may continue as long as the password is valid: it need not
    // break whenever its client gets a new token. An open stream counts as use of the token.
    const isStillValid = (): boolean => {
      this.#renewals.use(login);
      const current = this.#node.machine.auth.password(user);
      return current?.tokenKey === password.tokenKey && !isEnded(login, current);
    };
    return { user, tokenHash: undefined, isStillValid };
  }

  #ownerOf(tokenHash: string): Caller | undefined {
    const { auth } = this.#node.machine;
    const token = auth.token(tokenHash);
    if (token === undefined || (token.expiresMs !== 0 && token.expiresMs <= Date.now())) return undefined;
    return auth.person(token.user) === undefined ? undefined : { user: token.user, tokenHash };
  }

  /**
   * Returns the reason why a previously admitted caller would now be rejected, or undefined if it is still
   * valid.
   */
  problemOf({ user, tokenHash, isStillValid, identifyAgain, address }: Caller): RequestError | undefined {
    const { auth } = this.#node.machine;
    const known = identifyAgain?.();
    if (known instanceof RequestError) return known;
    if (known !== undefined && known !== nobody) return identifiedTooLate;
    if (!auth.isOn) return address === undefined ? undefined : this.checkAddress(address);
    if (user === "") return enabledMeanwhile;
    if (tokenHash !== undefined ? this.#ownerOf(tokenHash) !== undefined : auth.person(user) !== undefined) {
      if (isStillValid === undefined || isStillValid()) return undefined;
    }
    return new RequestError("UNAUTHENTICATED", "the token or user of this call is no longer valid");
  }

  /**
   * For a stream: calls `recheck` when credentials or permissions change, and periodically, since tokens
   * expire, until the returned function is called.
   */
  whileOpen(recheck: () => void): () => void {
    this.#streamRechecks.add(recheck);
    this.#rechecks ??= setInterval(() => {
      if (this.#node.machine.auth.isOn) this.#recheckAll();
    }, operationBounds.authPollMs).unref();
    return () => {
      this.#streamRechecks.delete(recheck);
      this.#due.delete(recheck);
      if (this.#streamRechecks.size > 0) return;
      clearInterval(this.#rechecks);
      this.#rechecks = undefined;
    };
  }

  /** Rechecks the open streams if credentials or permissions have changed since the last call. */
  stateChanged(): void {
    const { auth } = this.#node.machine;
    if (auth.stamp === this.#seenStamp) return;
    this.#seenStamp = auth.stamp;
    this.#recheckAll();
  }

  #recheckAll(): void {
    for (const recheck of this.#streamRechecks) this.#due.add(recheck);
    if (!this.#isRechecking) this.#recheckDue();
  }

  /**
   * Spreads the rechecks over several event-loop iterations, because there may be thousands of streams with
   * thousands of watches each.
   */
  #recheckDue(): void {
    this.#isRechecking = true;
    const untilMs = performance.now() + bounds.readsTurnMs;
    for (const recheck of this.#due) {
      if (performance.now() >= untilMs) {
        setImmediate(() => this.#recheckDue());
        return;
      }
      this.#due.delete(recheck);
      recheck();
    }
    this.#isRechecking = false;
  }
}

function hasCredentials({ token, certificateName }: Credentials): boolean {
  return token !== undefined || certificateName() !== undefined;
}
