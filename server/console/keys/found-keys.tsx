import { useState } from "preact/hooks";
import { Alert } from "../parts/alert.tsx";
import { KeyLink } from "../parts/key-link.tsx";
import { count, counted } from "../parts/quantity.ts";
import { type Matches, type Query, searchKeys } from "./key-search.ts";
import { useLatestWork } from "./use-latest-work.ts";
import { useLiveScan } from "./use-live.ts";

/** Shows the results of a search as they arrive, and keeps them current. */
export function FoundKeys(query: Omit<Query, "round">) {
  const [round, setRound] = useState(0);
  const [partial, setPartial] = useState<Matches>({ found: [], searched: 0, isAll: false });
  const begin = useLatestWork();
  const { value, problem, reload } = useLiveScan(async () => {
    const signal = begin();
    const matches = await searchKeys({ ...query, round }, (next) => {
      signal.throwIfAborted();
      // A further round starts again at the first key.
      setPartial((shown) => (next.searched > shown.searched ? next : shown));
    });
    setPartial(matches);
    return matches;
  }, [round]);
  const { found, searched, isAll } = value ?? partial;
  const isGoing = value === undefined && problem === undefined;
  return (
    <section class="found" aria-label="Search results">
      <p class="hint" role="status">
        {counted(found.length, "key")} found, {count(searched)} searched
        {isGoing ? "…" : isAll ? "" : ", more to search"}
      </p>
      <Alert problem={problem} />
      <ul>
        {found.map((path) => (
          <li key={path}>
            <KeyLink path={path} />
          </li>
        ))}
      </ul>
      {!isAll && !isGoing && (
        <button type="button" onClick={problem === undefined ? () => setRound(round + 1) : reload}>
          Continue search
        </button>
      )}
    </section>
  );
}
