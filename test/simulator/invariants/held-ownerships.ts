import { sequentialKey } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import { electionPath } from "../workload/elections.ts";
import { jobPath } from "../workload/jobs.ts";
import { lockPaths } from "../workload/locks.ts";
import type { LeaseTimes } from "./lease-times.ts";
import type { ReferenceHistory } from "./reference-history.ts";
import { violated } from "./violation.ts";

type StillOwned = Extract<ClientEvent, { kind: "stillOwned" }>;

/** The paths at which clients delete each other's queue entries. */
const contested: readonly string[] = [...lockPaths, electionPath, jobPath];

/**
 * MUTEX, for work done under exclusive ownership: whenever the SDK reports that the application is the owner,
 * it is. If the session expires, the SDK must report the loss first, using its own clock. A release takes
 * effect locally at once. Only a deletion by another client may be noticed late.
 */
export class HeldOwnerships {
  readonly #history: ReferenceHistory;
  readonly #leases: LeaseTimes;
  #count = 0;

  constructor(history: ReferenceHistory, leases: LeaseTimes) {
    this.#history = history;
    this.#leases = leases;
  }

  /** How often a client received confirmation that it was still the owner. */
  get count(): number {
    return this.#count;
  }

  event({ client, path, token, trueMs }: StillOwned): void {
    this.#count += 1;
    const versions = this.#history.versions(sequentialKey(path, token));
    const end = versions.find(({ entry, revision }) => entry === undefined && revision > token);
    if (end === undefined) return;
    const goneMs = this.#history.appliedMs(end.revision) ?? 0;
    const expiry = this.#leases.expiry(Number(end.previous?.lease ?? 0));
    const isExpired = expiry?.trueMs === goneMs;
    if (!isExpired && contested.includes(path)) return;
    if (trueMs <= (isExpired ? expiry.knownMs : goneMs)) return;
    violated("MUTEX", `${client} was told that it owns ${path} after it had lost it`, {
      client,
      path,
      token,
      goneMs,
      isExpired,
      trueMs,
    });
  }
}
