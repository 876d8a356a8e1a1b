import { setImmediate } from "node:timers/promises";
import type { StateReader, StateView } from "../../operations/state-reader.ts";
import type { Key, LeaseId, LeaseInfo } from "../../state-machine/index.ts";

/** The leases, and the keys, that are visited in one iteration of the event loop. */
const STEP_LEASES = 1_000;
const STEP_KEYS = 2_000;
/** The steps after which a scan gives up. */
const STEPS_MAX = 100;

type Visit = (key: Key, lease: LeaseInfo) => void;

/** Where a scan continues: after a lease, and perhaps in the middle of the next. */
interface Cursor {
  readonly after: LeaseId;
  readonly inside?: { readonly id: LeaseId; readonly from: Key };
}

/**
 * Calls `visit` for the key of every lease and session, whatever the size of the rest of the store. It checks
 * no permissions. Resolves with false if there are too many.
 */
export async function visitLeasedKeys(
  state: Pick<StateReader, "afterApply">,
  visit: Visit,
): Promise<boolean> {
  let next: Cursor | undefined = { after: 0 };
  for (let steps = 0; next !== undefined && steps < STEPS_MAX; steps += 1) {
    const cursor: Cursor = next;
    await setImmediate();
    next = await state.afterApply((view) => step(view, cursor, visit));
  }
  return next === undefined;
}

function step(view: StateView, cursor: Cursor, visit: Visit): Cursor | undefined {
  let { after } = cursor;
  let keys = 0;
  const leases = view.leasesAfter(after, STEP_LEASES);
  for (const lease of leases) {
    for (const key of lease.keys(lease.id === cursor.inside?.id ? cursor.inside.from : undefined)) {
      if (keys === STEP_KEYS) return { after, inside: { id: lease.id, from: key } };
      keys += 1;
      visit(key, lease);
    }
    after = lease.id;
  }
  return leases.length < STEP_LEASES ? undefined : { after };
}
