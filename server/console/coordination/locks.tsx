import { useState } from "preact/hooks";
import type { Me } from "../api/messages.js";
import { useTimes } from "../parts/use-times.js";
import { Waiting } from "../parts/waiting.js";
import { contendedIn } from "./contenders.js";
import { LockCard } from "./lock-card.js";
import { NothingHere } from "./nothing-here.js";
import { useAcquired } from "./use-acquired.js";
import { useHoldings } from "./use-holdings.js";
import { circlesIn, heldBy, type Wait } from "./waits.js";

/** Locks from which on there is a field to find one. */
const MANY = 8;

/** Locks, elections and semaphores, with who holds each and who waits behind whom. */
export function Locks({ me }: { readonly me: Me }) {
  const [sought, setSought] = useState("");
  const below = sought.startsWith("/") ? sought.replace(/\/+$/, "") : "";
  const holdings = useHoldings(me, "locks", below);
  const { value, reload, pager } = holdings;
  const locks = contendedIn(value?.entries ?? []);
  const everybody = locks.flatMap(({ contenders }) => contenders);
  const holders = everybody.filter(({ isHolding }) => isHolding).map(({ entry }) => entry.path);
  const acquired = useAcquired(holders);
  const times = useTimes([
    ...everybody.flatMap(({ entry }) => entry.createRevision ?? []),
    ...holders.flatMap((path) => acquired(path) ?? []),
  ]);
  const text = sought.toLowerCase();
  const shown = locks.filter(({ key, contenders }) =>
    [key, ...contenders.map(({ name }) => name)].some((each) => each.toLowerCase().includes(text)),
  );
  const held = heldBy(locks);
  return (
    <>
      {(locks.length >= MANY || pager !== false || sought !== "") && (
        <label>
          Find a lock, or who holds it or waits
          <input
            type="search"
            placeholder="A part of a name, or a /directory with locks"
            spellcheck={false}
            value={sought}
            onInput={(event) => setSought(event.currentTarget.value)}
          />
        </label>
      )}
      {circlesIn(locks).map((circle) => (
        <Circle key={circle.map(({ lock }) => lock).join(" ")} circle={circle} />
      ))}
      {value === undefined && <Waiting of={holdings} />}
      {value !== undefined && locks.length === 0 && sought !== "" && <p class="nothing">No such lock.</p>}
      {value !== undefined && locks.length === 0 && sought === "" && (
        <NothingHere me={me} none="Nobody holds a lock">
          Try <code>npx quorate lock /locks/backup -- sleep 60</code> in two terminals.
        </NothingHere>
      )}
      <ul class="cards">
        {shown.map((lock) => (
          <LockCard
            key={lock.key}
            lock={lock}
            me={me}
            held={held}
            times={times}
            acquired={acquired}
            changed={reload}
          />
        ))}
      </ul>
      {pager}
    </>
  );
}

/** Tells of sessions that wait for each other. */
function Circle({ circle }: { readonly circle: readonly Wait[] }) {
  return (
    <div class="banner risky">
      <p>
        <strong>These may wait for each other for ever.</strong> Unless different tasks of the programs hold
        and wait, one must give up:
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
