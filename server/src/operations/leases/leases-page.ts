import type { Failure } from "../../node/failure.ts";
import type { Node } from "../../node/node.ts";
import type { LeaseId, LeaseInfo } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import type { Client } from "../origin.ts";
import type { ReadPace } from "../reads/read-pace.ts";

/** A page of the caller's leases, in id order. */
export interface LeasesPage {
  readonly kind: "leases";
  readonly leases: readonly LeaseInfo[];
  readonly more: boolean;
}

/**
 * Finds up to `limit` leases after the ID `after` that the client may use. The scan yields to the event loop,
 * since it may have to skip many leases of other users.
 */
export function findLeases(
  node: Pick<Node, "machine">,
  pace: Pick<ReadPace, "run" | "runLater">,
  client: Client,
  after: LeaseId,
  limit: number,
  done: (outcome: LeasesPage | Failure) => void,
): void {
  const found: LeaseInfo[] = [];
  const lookAfter = (id: LeaseId): void => {
    const { machine } = node;
    const part = machine.leasesAfter(id, operationBounds.searchedLeasesMax);
    for (const lease of part) {
      if (machine.auth.checkLease(client.user, lease.id, "list") === undefined) found.push(lease);
    }
    const last = part[operationBounds.searchedLeasesMax - 1];
    if (last === undefined || found.length > limit) {
      done({ kind: "leases", leases: found.slice(0, limit), more: found.length > limit });
    } else pace.runLater(() => lookAfter(last.id), done, client);
  };
  pace.run(() => lookAfter(after), done, client);
}
