import { type Call, isOperation } from "../calls.js";
import { errorOf, type Problem, problemOf } from "../errors.js";
import type { Audit, GivenRights } from "../observers/audit.js";
import type { Client } from "../origin.js";
import { type Caller, type Callers, type IdentifyingNode, isCaller } from "./callers.js";
import type { Credentials } from "./credentials.js";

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
  readonly #node: Pick<IdentifyingNode, "machine" | "read">;

  constructor(callers: Callers, node: Pick<IdentifyingNode, "machine" | "read">, audit?: Audit) {
    this.callers = callers;
    this.audit = audit;
    this.#node = node;
  }

  /**
   * Calls `done` once, with the caller or the reason for the rejection, which is recorded. `address` is
   * host:port of the client. `isStream` is set for streams: see `Callers.identify`.
   */
  admit(
    call: Call,
    credentials: Credentials,
    address: string,
    done: (caller: Caller | Problem) => void,
    isStream = false,
  ): void {
    this.#identify(
      call,
      credentials,
      (caller) => {
        const problem = isCaller(caller) ? this.#checkPolicy(call, caller) : caller;
        if (problem === undefined) {
          // Audit a stream when it starts: the client receives its secrets even if it never reads to the end.
          if (isStream && isCaller(caller))
            this.audit?.call(call, { user: caller.user, address }, [], undefined);
          done(caller);
          return;
        }
        const before = this.rejected.get(problem.code);
        if (before !== undefined) this.rejected.set(problem.code, before + 1);
        this.audit?.denied(`/${call.method}`, isCaller(caller) ? caller.user : "", address, problem);
        done(problem);
      },
      isStream,
    );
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
    done: (caller: Caller | Problem) => void,
    isStream: boolean,
  ): void {
    const identified = (caller: Caller | Problem): void => {
      if (isCaller(caller) && this.#checkPolicy(call, caller) !== undefined)
        this.#node.read(() => done(caller));
      else done(caller);
    };
    const single = call.changes ? "change" : "read";
    this.callers.identify(credentials, identified, isStream ? "stream" : single);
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
