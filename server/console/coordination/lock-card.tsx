import { useState } from "preact/hooks";
import { detachedText } from "#common/format";
import { type Me, timeOf } from "../api/messages.ts";
import { ChangeButton } from "../parts/change-button.tsx";
import { KeyLink } from "../parts/key-link.tsx";
import { count, span } from "../parts/quantity.ts";
import { useLoaded } from "../parts/use-loaded.ts";
import { asDetached, type Contended, type Contender } from "./contenders.ts";
import { remainingMsOf } from "./detached.ts";
import { ReleaseLock } from "./release-lock.tsx";
import type { AcquiredAt } from "./use-acquired.ts";
import type { ClientOf } from "./use-clients.ts";

/** The maximum number of other held locks shown beside a waiter. */
const HELD_SHOWN = 3;

/** Milliseconds between reads of a detached lock's remaining time. */
const REMAINING_POLL_MS = 5_000;

interface LockCardProps {
  readonly lock: Contended;
  readonly me: Me;
  /** The locks that each session holds, by lease ID. */
  readonly held: ReadonlyMap<string, readonly string[]>;
  readonly acquired: AcquiredAt;
  readonly clientOf: ClientOf;
  readonly changed: () => void;
}

/** Shows a lock's holders and its waiters, in queue order. */
export function LockCard({ lock, me, held, acquired, clientOf, changed }: LockCardProps) {
  const [released, setReleased] = useState<{ holder: Contender; isForced: boolean } | undefined>();
  const { key, contenders } = lock;
  const waiting = contenders.filter(({ isHolding }) => !isHolding);
  // Only a mutex can be detached, and it has one holder.
  const mutex = contenders.find(({ isHolding }) => isHolding)?.entry;
  const { value: remainingMs } = useLoaded(
    async () => mutex && (await remainingMsOf(mutex)),
    [mutex?.path, mutex?.leaseId],
    REMAINING_POLL_MS,
  );
  const holders = contenders
    .filter(({ isHolding }) => isHolding)
    .map((holder) =>
      holder.entry === mutex && remainingMs !== undefined ? asDetached(holder, remainingMs) : holder,
    );
  // A release request is attached to the holder's session, which other users may not use.
  const mayRequestRelease = ({ entry: { user }, isEtcd, detached }: Contender): boolean =>
    !isEtcd &&
    detached === undefined &&
    (me.administrator === true || user === undefined || user === me.user);
  return (
    <li class="card lock">
      <header>
        <h2>
          <KeyLink path={key} />
        </h2>
        <span class="hint">{waiting.length === 0 ? "no waiters" : `${count(waiting.length)} waiting`}</span>
      </header>
      <ul class="holders">
        {holders.map((holder) => (
          <li key={holder.entry.path}>
            <span class="badge leader">holder</span>
            <Who clientOf={clientOf} contender={holder} acquired={acquired(holder.entry.path)} />
            {holder.detached && <span class="badge">{detachedText(holder.detached.remainingMs)}</span>}
            {holder.request !== undefined && (
              <span class="badge risky" title="The holder was notified, and decides when to release the lock">
                release requested by {holder.request.entry.user ?? "another client"}
                {holder.request.why !== "" && `: ${holder.request.why}`}
              </span>
            )}
            <span class="actions">
              {mayRequestRelease(holder) && (
                <ChangeButton onClick={() => setReleased({ holder, isForced: false })}>
                  Request release…
                </ChangeButton>
              )}
              {holder.entry.mayDelete !== false && (
                <ChangeButton onClick={() => setReleased({ holder, isForced: true })}>
                  Force release…
                </ChangeButton>
              )}
            </span>
          </li>
        ))}
      </ul>
      {waiting.length > 0 && (
        <ol class="queue" aria-label={`Waiters for ${key}`}>
          {waiting.map((contender) => (
            <li key={contender.entry.path}>
              <Who clientOf={clientOf} contender={contender} />
              <AlsoHeld locks={held.get(contender.entry.leaseId ?? "") ?? []} />
            </li>
          ))}
        </ol>
      )}
      {released !== undefined && (
        <ReleaseLock
          {...released}
          client={clientOf(released.holder.entry.leaseId)}
          lock={key}
          changed={changed}
          close={() => setReleased(undefined)}
        />
      )}
    </li>
  );
}

function AlsoHeld({ locks }: { readonly locks: readonly string[] }) {
  return (
    <>
      {locks.slice(0, HELD_SHOWN).map((lock) => (
        <p key={lock} class="hint">
          holds <KeyLink path={lock} />
        </p>
      ))}
      {locks.length > HELD_SHOWN && <p class="hint">and {count(locks.length - HELD_SHOWN)} more</p>}
    </>
  );
}

interface WhoProps {
  readonly clientOf: ClientOf;
  readonly contender: Contender;
  /** The Unix time in milliseconds at which it acquired the lock; undefined if it waits, or if unknown. */
  readonly acquired?: number | undefined;
}

function Who({ clientOf, contender, acquired }: WhoProps) {
  const { entry, name, cameMs, mode } = contender;
  const came = (entry.version === "1" ? timeOf(entry) : undefined) ?? cameMs;
  const facts = [
    ...[clientOf(entry.leaseId) ?? []].flat(),
    ...(mode === undefined ? [] : [`${mode} lock`]),
    `token ${entry.createRevision ?? 0}`,
    ...(acquired !== undefined
      ? [`acquired ${span(Date.now() - acquired)} ago`]
      : came !== undefined
        ? [`queued ${span(Date.now() - came)} ago`]
        : []),
    ...(entry.user === undefined ? [] : [`user ${entry.user}`]),
  ];
  return (
    <span class="who">
      <span class="name">{name}</span> <span class="hint">{facts.join(", ")}</span>
    </span>
  );
}
