import type { Me } from "../api/messages.js";
import { useFilter } from "../parts/use-filter.js";
import { contendedIn } from "./contenders.js";
import { LockCard } from "./lock-card.js";
import { SearchSummary } from "./search-summary.js";
import { useAcquired } from "./use-acquired.js";
import { useClients } from "./use-clients.js";
import { useHoldings } from "./use-holdings.js";
import { findDeadlocks, heldBy, type Wait } from "./waits.js";

/** Lists locks, elections and semaphores with their holders and waiters. */
export function Locks({ me }: { readonly me: Me }) {
  const {
    text: sought,
    field,
    matches,
  } = useFilter("Filter locks", "Lock, holder, host or application; or a /directory");
  const below = sought.startsWith("/") ? sought.replace(/\/+$/, "") : "";
  const holdings = useHoldings(me, "locks", below);
  const { value, reload, pager } = holdings;
  const locks = contendedIn(value?.entries ?? []);
  const everybody = locks.flatMap(({ contenders }) => contenders);
  const holders = everybody.filter(({ isHolding }) => isHolding).map(({ entry }) => entry.path);
  const acquired = useAcquired(holders);
  const clientOf = useClients(
    everybody.map(({ entry }) => entry.leaseId),
    // An administrator sees every session, and may have more locks than fit in a request.
    me.administrator ? {} : Object.fromEntries(everybody.map(({ entry }) => [entry.leaseId, entry.path])),
  );
  const shown = locks.filter(({ key, contenders }) =>
    matches(key, ...contenders.flatMap(({ name, entry }) => [name, entry.user, clientOf(entry.leaseId)])),
  );
  const held = heldBy(locks);
  return (
    <>
      {field}
      {findDeadlocks(locks).map((circle) => (
        <Deadlock key={circle.map(({ lock }) => lock).join(" ")} circle={circle} />
      ))}
      <SearchSummary me={me} search={holdings} filter={sought} shown={shown.length} none="No locks are held">
        Try <code>npx quorate lock /locks/backup -- sleep 60</code> in two terminals.
      </SearchSummary>
      <ul class="cards">
        {shown.map((lock) => (
          <LockCard
            key={lock.key}
            lock={lock}
            me={me}
            held={held}
            clientOf={clientOf}
            acquired={acquired}
            changed={reload}
          />
        ))}
      </ul>
      {pager}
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
