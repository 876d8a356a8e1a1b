import type { Identity } from "../auth/auth.js";

/** How strictly a cluster treats credentials, in ascending order. */
const IGNORED = 0;
const RECOGNIZED = 1;
const REQUIRED = 2;

function strictnessOf({ user, enabled }: Identity): number {
  if (user === "") return IGNORED;
  return enabled ? REQUIRED : RECOGNIZED;
}

/**
 * Remembers whether a client's own cluster checks its credentials. They survive a recovery and a restore, so
 * they are evidence of a successor.
 *
 * Invariant: the cluster's latest response decides. Until there is one, a token counts as required. A
 * certificate does not, because many clusters use it for TLS alone, which also verifies the successor.
 */
export class CredentialCheck {
  /** Undefined until the cluster has responded. */
  #own: number | undefined;
  readonly #queried = new WeakSet<object>();
  readonly #assumed: number;

  constructor(hasToken: boolean) {
    this.#assumed = hasToken ? REQUIRED : IGNORED;
  }

  /** Asks the client's own cluster, once for each watch stream: enabling authentication breaks those. */
  async learn(stream: object, whoAmI: () => Promise<Identity>): Promise<void> {
    if (this.#queried.has(stream) || this.#own === REQUIRED) return;
    this.#queried.add(stream);
    try {
      this.#own = strictnessOf(await whoAmI());
    } catch {
      // The next watch that this stream serves asks again.
      this.#queried.delete(stream);
    }
  }

  /** Whether the cluster that reported `identity` is at least as strict as the client's own. */
  admits(identity: Identity): boolean {
    return strictnessOf(identity) >= (this.#own ?? this.#assumed);
  }
}
