import type { Identity } from "../auth/auth.js";

/** How strictly a cluster treats credentials: it ignores them (0), recognizes them (1), or requires them. */
const strictnessOf = ({ user, enabled }: Identity): number => (user === "" ? 0 : enabled ? REQUIRED : 1);
const REQUIRED = 2;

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
    this.#assumed = hasToken ? REQUIRED : 0;
  }

  /** Asks the client's own cluster, once for each watch stream: enabling authentication breaks those. */
  async learn(stream: object, whoAmI: () => Promise<Identity>): Promise<void> {
    if (this.#queried.has(stream) || this.#own === REQUIRED) return;
    this.#queried.add(stream);
    this.#own = (await whoAmI().then(strictnessOf, () => void this.#queried.delete(stream))) ?? this.#own;
  }

  /** Whether the cluster that reported `identity` is at least as strict as the client's own. */
  admits(identity: Identity): boolean {
    return strictnessOf(identity) >= (this.#own ?? this.#assumed);
  }
}
