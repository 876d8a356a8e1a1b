import type { CommandBody, Compare, TxnOperation } from "../command.ts";
import { Digest, LEASE_TAG } from "../hash.ts";
import { OrderedKeys } from "../keys/ordered-keys.ts";
import { type LeaseId, leaseIdOf } from "./lease-id.ts";

/**
 * Aliases range from this value to twice this value: below generated IDs, and far above IDs that clients
 * choose with a counter.
 */
const ALIAS_MIN = 2 ** 51;

const digest = new Digest();

/**
 * Returns a numeric alias for a lease ID that a JavaScript number cannot hold. It is a hash, because etcd's
 * consecutive IDs would round to the same number. Every node and version must compute the same alias.
 */
export function leaseAliasOf(id: `${bigint}`): number {
  digest.start(LEASE_TAG);
  digest.text(id);
  digest.finish();
  return ALIAS_MIN + (digest.a >>> 13) * 2 ** 32 + (digest.b >>> 0);
}

/**
 * Finds leases by their aliases. The index is derived from the existing leases and is not stored.
 *
 * Invariant: a number is resolved only if no lease has it as its id, and exactly one has it as its alias.
 */
export class LeaseAliases {
  /** `<alias>/<id>` for each lease that has an alias. */
  readonly #pairs = new OrderedKeys();
  readonly #exists: (id: LeaseId) => boolean;

  constructor(exists: (id: LeaseId) => boolean) {
    this.#exists = exists;
  }

  add(id: LeaseId): void {
    if (typeof id === "string") this.#pairs.add(`${leaseAliasOf(id)}/${id}`);
  }

  delete(id: LeaseId): void {
    if (typeof id === "string") this.#pairs.delete(`${leaseAliasOf(id)}/${id}`);
  }

  /** Resolves an alias to its lease ID. Any other ID is returned unchanged. */
  resolve(id: LeaseId): LeaseId {
    if (this.#pairs.size === 0 || typeof id !== "number" || id < ALIAS_MIN || this.#exists(id)) return id;
    const prefix = `${id}/`;
    const [first, second] = this.#pairs.from(prefix);
    const isUnique = first?.startsWith(prefix) === true && !second?.startsWith(prefix);
    return isUnique ? leaseIdOf(BigInt(first.slice(prefix.length))) : id;
  }

  /** Returns the command with its lease aliases resolved to IDs. */
  resolveIn<Body extends CommandBody | TxnOperation>(body: Body): Body {
    if (this.#pairs.size === 0) return body;
    if (body.kind === "put" || body.kind === "revoke") {
      const lease = this.resolve(body.lease);
      return lease === body.lease ? body : { ...body, lease };
    }
    if (body.kind !== "txn") return body;
    return {
      ...body,
      compares: body.compares.map((compare) => this.#resolveCompare(compare)),
      then: body.then.map((operation) => this.resolveIn(operation)),
      otherwise: body.otherwise.map((operation) => this.resolveIn(operation)),
    };
  }

  #resolveCompare(compare: Compare): Compare {
    const { target } = compare;
    if (target.kind !== "lease") return compare;
    return { ...compare, target: { ...target, number: this.resolve(target.number) } };
  }
}
