import { type Call, isOperation } from "../calls.ts";
import { errorOf, type Problem, problemOf } from "../errors.ts";
import type { Audit, GivenRights } from "../observers/audit.ts";
import type { Client } from "../origin.ts";
import { type Caller, type Callers, type IdentifyingNode, isCaller } from "./callers.ts";
import { type Credentials, withCachedCertificate } from "./credentials.ts";

/** Ends a tracked call: with its error code, or with undefined and its response. Idempotent. */
export type EndCall = (code: string | undefined, response?: unknown) => void;

/**
 * Identifies callers and enforces each RPC's access policy, for every API. Also counts and audits the RPCs
 * that `Operations` does not serve.
 */
export class Guard {
  readonly callers: Callers;
  /** Undefined if there is no audit log. */
  readonly audit: Audit | undefined;
  /** Calls that were not admitted, by the code of their error. */
  readonly rejected = new Map<string, number>([
    ["UNAUTHENTICATED", 0],
    ["PERMISSION_DENIED", 0],
  ]);
  readonly #node: IdentifyingNode;

  constructor(callers: Callers, node: IdentifyingNode, audit?: Audit) {
    this.callers = callers;
    this.audit = audit;
    this.#node = node;
  }

  /**
   * Calls `done` once, with the caller or the reason for the rejection, which is recorded. `address` is
   * host:port of the client. A stream is admitted before its first request.
   */
  admit(
    call: Call,
    credentials: Credentials,
    address: string,
    request: object | "stream",
    done: (caller: Caller | Problem) => void,
  ): void {
    this.#identify(call, credentials, request, (caller) => {
      if (!isCaller(caller)) {
        done(this.#rejected(call, "", address, caller));
        return;
      }
      const problem = this.callers.checkAddress(address) ?? this.#checkPolicy(call, caller);
      if (problem !== undefined) done(this.#rejected(call, caller.user, address, problem));
      else if (request !== "stream") done(this.#withRecheck(caller));
      else {
        // Audit a stream when it starts: the client receives its secrets even if it never reads to the end.
        this.audit?.call(call, { user: caller.user, address }, [], undefined);
        done(this.#withRecheck({ ...caller, address }));
      }
    });
  }

  /** An anonymous caller needs none, because permissions are checked in the state that is read. */
  #withRecheck(caller: Caller): Caller {
    if (this.#node.freshness.isCaughtUp || caller.user === "") return caller;
    return { ...caller, recheck: () => this.callers.problemOf(caller) };
  }

  /** Counts and audits a rejection, and returns it. */
  #rejected(call: Call, user: string, address: string, problem: Problem): Problem {
    const before = this.rejected.get(problem.code);
    if (before !== undefined) this.rejected.set(problem.code, before + 1);
    this.audit?.denied(`/${call.method}`, user, address, problem);
    return problem;
  }

  /**
   * Starts tracking an admitted call that `Operations` does not serve. Returns a problem if the user's limits
   * reject it.
   */
  track(call: Call, client: Client, request: object): EndCall | Problem {
    const rejection = call.isLimited ? client.limiter.begin() : undefined;
    if (rejection !== undefined) return rejection;
    let isEnded = false;
    return (code, response) => {
      if (isEnded) return;
      isEnded = true;
      if (call.isLimited) client.limiter.end();
      // A conditional change whose condition failed is a successful call that changed nothing.
      const outcome = Reflect.get(Object(response), "outdated") === true ? "COMPARE_FAILED" : code;
      this.audit?.call(call, client, namesIn(request), outcome, rightsIn(request));
    };
  }

  /**
   * Serves an admitted call, and tracks it unless `Operations` does. `codeOf` maps a thrown error to its
   * code.
   */
  async serve<Response>(
    call: Call,
    client: Client,
    request: object,
    serve: () => Promise<Response>,
    codeOf = (thrown: unknown): string => problemOf(thrown).code,
  ): Promise<Response> {
    if (isOperation(call)) return await serve();
    const end = this.track(call, client, request);
    if (typeof end !== "function") throw errorOf(end);
    try {
      const response = await serve();
      end(undefined, response);
      return response;
    } catch (thrown) {
      end(codeOf(thrown));
      throw thrown;
    }
  }

  /** Before a caller is denied, this node catches up: it may not know yet that the user has a new role. */
  #identify(
    call: Call,
    credentials: Credentials,
    request: object | "stream",
    done: (caller: Caller | Problem) => void,
  ): void {
    const identified = (caller: Caller | Problem): void => {
      if (isCaller(caller) && this.#checkPolicy(call, caller) !== undefined)
        this.#node.read(() => done(caller));
      else done(caller);
    };
    const single = call.changes ? "change" : "read";
    const identify = (presented: Credentials): void =>
      this.callers.identify(presented, identified, request === "stream" ? "stream" : single);
    if (!this.#mustCatchUp(call, request)) {
      identify(credentials);
      return;
    }
    const presented = withCachedCertificate(credentials);
    presented.certificateName();
    this.#node.read(
      (failure) => (failure === undefined ? identify(presented) : done(failure)),
      !call.isLimited,
    );
  }

  /**
   * Invariant: an outdated state admits nobody to anything newer than that state. The rest of a call may run
   * on a later state, or on the leader, which do not see the caller's token. The calls that cannot wait here
   * get `Caller.recheck` instead.
   */
  #mustCatchUp({ policy, isLocal }: Call, request: object | "stream"): boolean {
    const { isJoining, isCaughtUp } = this.#node.freshness;
    if (isJoining) return true;
    // A user's stream is checked again whenever the state changes.
    if (request === "stream") return policy === "administrator";
    // Administration is rare, so it is confirmed even on a node that does not know that it lags.
    return (policy === "administrator" || !isCaughtUp) && isLocal?.(request) !== true;
  }

  #checkPolicy({ policy }: Call, { user }: Caller): Problem | undefined {
    return policy === "administrator" ? this.#node.machine.auth.checkAdministrator(user) : undefined;
  }
}

/** Returns the paths, users, roles, tokens and members that a request refers to. */
function namesIn(request: object): string[] {
  const fields = ["path", "name", "member", "id", "ID", "targetID", "user", "role"] as const;
  return fields.flatMap((field) => {
    const given: unknown = Reflect.get(request, field);
    // The ids of members, as etcd's clients print them.
    if (typeof given === "bigint") return [given.toString(16)];
    const name: unknown = typeof given === "object" && given !== null ? Reflect.get(given, "name") : given;
    return typeof name === "string" && name !== "" ? [name] : [];
  });
}

/** Extracts the permissions from a request that replaces a user or role. */
function rightsIn(request: object): GivenRights {
  const { user, role } = request as Readonly<Record<string, GivenRights | string | undefined>>;
  if (typeof user === "object") return { roles: [...new Set(user.roles)] };
  return typeof role === "object" ? { administrator: role.administrator === true } : {};
}
