import type { Change } from "../../../server/src/state-machine/index.ts";
import { violated } from "./violation.ts";

/** LEASE: no key outlives its lease. Checked after each command that changed keys or ended leases. */
export class LeaseKeys {
  readonly #keys = new Map<number, Set<string>>();

  /** Checks that a command's changes attach no key to an ended lease. */
  changed(changes: readonly Change[], alive: (lease: number) => boolean): void {
    for (const { key, entry, previous } of changes) {
      const before = Number(previous?.lease ?? 0);
      const after = Number(entry?.lease ?? 0);
      if (before !== 0) this.#keys.get(before)?.delete(key);
      if (after === 0) continue;
      if (!alive(after)) {
        violated("LEASE", `${key} is put on lease ${after}, which does not exist`, { key, lease: after });
      }
      const keys = this.#keys.get(after);
      if (keys === undefined) this.#keys.set(after, new Set([key]));
      else keys.add(key);
    }
  }

  /** Checks that the leases ended by a fully applied log entry have no keys left. */
  ended(leases: readonly number[], alive: (lease: number) => boolean): void {
    for (const lease of leases) {
      if (alive(lease)) continue;
      const [key] = this.#keys.get(lease) ?? [];
      this.#keys.delete(lease);
      if (key !== undefined) violated("LEASE", `${key} outlives its lease ${lease}`, { key, lease });
    }
  }
}
