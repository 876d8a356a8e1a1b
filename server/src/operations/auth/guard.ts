import type { Call } from "../calls.js";
import type { Problem } from "../errors.js";
import type { Audit } from "../observers/audit.js";
import { type Caller, type Callers, type IdentifyingNode, isCaller } from "./callers.js";
import type { Credentials } from "./credentials.js";

/** Admits calls: finds out who makes them, and whether they may be made. */
export class Guard {
  readonly callers: Callers;
  /** Undefined if there is no audit log. */
  readonly audit: Audit | undefined;
  /** Calls that were not admitted, by the code of their error. */
  readonly refused = new Map<string, number>([
    ["UNAUTHENTICATED", 0],
    ["PERMISSION_DENIED", 0],
  ]);
  readonly #node: Pick<IdentifyingNode, "machine">;

  constructor(callers: Callers, node: Pick<IdentifyingNode, "machine">, audit?: Audit) {
    this.callers = callers;
    this.audit = audit;
    this.#node = node;
  }

  /**
   * Calls `done` once, with the caller or the reason why the call is refused, which is recorded. `address` is
   * host:port of the client. `lasts` is set for streams: see `Callers.identify`.
   */
  admit(
    call: Call,
    credentials: Credentials,
    address: string,
    done: (caller: Caller | Problem) => void,
    lasts = false,
  ): void {
    this.callers.identify(
      credentials,
      (caller) => {
        const problem = isCaller(caller) ? this.#refusalOf(call, caller) : caller;
        if (problem === undefined) {
          // At its beginning: the client has the secrets of a stream even if it never reads the end.
          if (lasts && isCaller(caller))
            this.audit?.call(call, { user: caller.user, address }, [], undefined);
          done(caller);
          return;
        }
        const before = this.refused.get(problem.code);
        if (before !== undefined) this.refused.set(problem.code, before + 1);
        this.audit?.refused(`/${call.method}`, isCaller(caller) ? caller.user : "", address, problem);
        done(problem);
      },
      lasts,
    );
  }

  #refusalOf({ policy }: Call, { user }: Caller): Problem | undefined {
    return policy === "administrator" ? this.#node.machine.auth.refusalOfAdministration(user) : undefined;
  }
}
