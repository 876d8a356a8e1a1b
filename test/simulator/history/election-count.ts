import type { NodeView, Observer } from "../observation.ts";

const nothing = (): void => undefined;

/**
 * An observer that only counts elections, because the other checks cannot handle two clusters with the same
 * members.
 */
export class ElectionCount implements Observer {
  readonly #leaders = new Set<string>();
  readonly booted = nothing;
  readonly died = nothing;
  readonly persisted = nothing;
  readonly promised = nothing;
  readonly statePersisted = nothing;
  readonly logCut = nothing;
  readonly snapshotInstalled = nothing;
  readonly lost = nothing;
  readonly applied = nothing;
  readonly removalAcknowledged = nothing;
  readonly clientEvent = nothing;
  readonly readBegan = nothing;
  readonly readConfirmed = nothing;
  readonly readServed = nothing;
  readonly checkpointProposed = nothing;
  readonly appended = nothing;
  readonly termReceived = nothing;
  readonly committedIndex = 0;

  get count(): number {
    return this.#leaders.size;
  }

  stepped({ id, role, term }: NodeView): void {
    if (role === "leader") this.#leaders.add(`${id}/${term}`);
  }
}
