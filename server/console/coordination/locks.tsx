import type { Entry, Me } from "../api/messages.ts";
import { count } from "../parts/quantity.ts";
import { useFilter } from "../parts/use-filter.tsx";
import { contendedIn } from "./contenders.ts";
import { LockCard } from "./lock-card.tsx";
import { SearchSummary } from "./search-summary.tsx";
import { useAcquired } from "./use-acquired.ts";
import { useClients } from "./use-clients.ts";
import { useFound } from "./use-found.ts";
import { findDeadlocks, heldBy, type Wait } from "./waits.ts";

/** The minimum interval between polls, in milliseconds. */
const POLL_MS = 2_000;
/** The most locks that are drawn at once. */
const CARDS_MAX = 200;

/** Lists locks, elections and semaphores with their holders and waiters. */
export function Locks({ me }: { readonly me: Me }) {
  const { text: sought, field, matches } = useFilter("Filter locks", "Lock, holder, host or application");
  const search = useFound<Entry>("locks", me, sought, POLL_MS);
  const locks = contendedIn(search.value?.found ?? []);
  const everybody = locks.flatMap(({ contenders }) => contenders);
  const clientOf = useClients(
    everybody.map(({ entry }) => entry.leaseId),
    // An administrator sees every session, and may have more locks than fit in a request.
    me.administrator ? {} : Object.fromEntries(everybody.map(({ entry }) => [entry.leaseId, entry.path])),
  );
  const matching = locks.filter(({ key, contenders }) =>
    matches(key, ...contenders.flatMap(({ name, entry }) => [name, entry.user, clientOf(entry.leaseId)])),
  );
  const shown = matching.slice(0, CARDS_MAX);
  const holders = shown.flatMap(({ contenders }) => contenders).filter(({ isHolding }) => isHolding);
  const acquired = useAcquired(holders.map(({ entry }) => entry.path));
  const held = heldBy(locks);
  return (
    <>
      {field}
      {findDeadlocks(locks).map((circle) => (
        <Deadlock key={circle.map(({ lock }) => lock).join(" ")} circle={circle} />
      ))}
      <SearchSummary me={me} search={search} filter={sought} shown={shown.length} none="No locks are held">
        Try <code>npx quorate lock /locks/backup -- sleep 60</code> in two terminals.
      </SearchSummary>
      {matching.length > shown.length && (
        <p class="hint">
          Showing {count(shown.length)} of {count(matching.length)} locks. Use the filter to find the others.
        </p>
      )}
      <ul class="cards">
        {shown.map((lock) => (
          <LockCard
            key={lock.key}
            lock={lock}
            me={me}
            held={held}
            clientOf={clientOf}
            acquired={acquired}
            changed={search.reload}
          />
        ))}
      </ul>
    </>
  );
}

/** Shows a deadlock between sessions. */
function Deadlock({ circle }: { readonly circle: readonly Wait[] }) {
  return (
    <div class="banner risky">
      <p>
        <strong>Possible deadlock.</strong> Each of these sessions waits for a lock that another one holds:
      </p>
      <ul>
        {circle.map(({ contender, lock }) => (
          <li key={contender.entry.path}>
            {contender.name} waits for {lock}
          </li>
        ))}
      </ul>
    </div>
  );
}
