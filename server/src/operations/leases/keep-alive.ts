import type { Node } from "../../node/node.ts";
import type { LeaseId } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { type Problem, RequestError } from "../errors.ts";
import type { Origin } from "../origin.ts";
import { checkSecret, noSecret, whenKnown } from "../session-secret.ts";

/** The node interface needed to renew leases. */
type RenewingNode = Pick<Node, "machine" | "read" | "renewLeases">;

/** Leases that were renewed. */
export interface KeptAlive {
  readonly kind: "keptAlive";
  /** The TTL of each, in milliseconds; 0 for one that is gone or not the caller's. */
  readonly ttlsMs: readonly number[];
}

/**
 * The outcome of a renewal: each lease's TTL (0 if it is gone or not the caller's), and the first rejection.
 */
interface Renewal {
  readonly ttlsMs: readonly number[];
  readonly denial: Problem | undefined;
  /** Whether the caller may renew any of them. */
  readonly isAllowed: boolean;
}

/**
 * Renews leases to their full TTL. The call is rejected only if the caller may renew none of them. Otherwise,
 * leases that it may not renew are reported as nonexistent, because clients batch keepalives and one such
 * lease must not cause the rest to expire. Large batches are renewed in sequential chunks.
 * @throws RequestError for an invalid request.
 */
export function keepAlive(
  node: RenewingNode,
  ids: readonly LeaseId[],
  origin: Origin,
  done: (outcome: KeptAlive | Problem) => void,
): void {
  if (ids.length > operationBounds.keepAliveLeasesMax) {
    throw new RequestError(
      "TOO_LARGE",
      `too many leases in one keepalive call: ${ids.length} (limit ${operationBounds.keepAliveLeasesMax})`,
    );
  }
  const renewFrom = (begin: number, before: Renewal): void => {
    const end = begin + operationBounds.keepAlivePartMax;
    renew(node, ids.slice(begin, end), origin, done, (part) => {
      const ttlsMs = before.ttlsMs.concat(part.ttlsMs);
      const denial = before.denial ?? part.denial;
      const isAllowed = before.isAllowed || part.isAllowed;
      if (end < ids.length) setImmediate(() => renewFrom(end, { ttlsMs, denial, isAllowed }));
      else if (denial !== undefined && !isAllowed) done(denial);
      else done({ kind: "keptAlive", ttlsMs });
    });
  };
  renewFrom(0, { ttlsMs: [], denial: undefined, isAllowed: false });
}

function renew(
  node: RenewingNode,
  given: readonly LeaseId[],
  origin: Origin,
  failed: (problem: Problem) => void,
  done: (renewal: Renewal) => void,
): void {
  whenKnown(
    node,
    given,
    (failure) => {
      if (failure !== undefined) {
        failed(failure);
        return;
      }
      const ids = given.map((id) => node.machine.leaseAliases.resolve(id));
      const denials = new Map<LeaseId, Problem>();
      for (const id of ids) {
        const denial = checkRenewal(node, id, origin);
        if (denial !== undefined) denials.set(id, denial);
      }
      const own = denials.size === 0 ? ids : ids.filter((id) => !denials.has(id));
      const [denial] = denials.values();
      if (denial !== undefined && own.length === 0) {
        done({ ttlsMs: ids.map(() => 0), denial, isAllowed: false });
        return;
      }
      node.renewLeases(own, false, (outcome) => {
        if ("kind" in outcome) {
          failed(outcome);
          return;
        }
        const left = outcome.values();
        const ttlsMs =
          denials.size === 0 ? outcome : ids.map((id) => (denials.has(id) ? 0 : (left.next().value ?? 0)));
        done({ ttlsMs, denial, isAllowed: true });
      });
    },
    true,
  );
}

function checkRenewal(
  { machine }: RenewingNode,
  id: LeaseId,
  { client, sessionId, secret = noSecret }: Origin,
): Problem | undefined {
  const denial = machine.auth.checkLease(client.user, id);
  const lease = machine.leaseWithoutKeys(id);
  return denial ?? (lease === undefined || id === sessionId ? undefined : checkSecret(lease, secret));
}
