import { useEffect, useState } from "preact/hooks";
import { call, messageOf } from "../api/request.js";
import { KeyLink } from "../parts/key-link.js";
import { count, counted } from "../parts/quantity.js";

/** The number of keys searched before the user is prompted to continue. */
const SEARCHED_AT_ONCE = 200_000;

interface Found {
  readonly found: readonly string[];
  readonly searched: number;
  readonly after?: string;
}

interface FoundKeysProps {
  readonly text: string;
  readonly places: readonly string[];
  readonly revision: number;
}

/** Shows search results incrementally. */
export function FoundKeys({ text, places, revision }: FoundKeysProps) {
  const [found, setFound] = useState<readonly string[]>([]);
  const [searched, setSearched] = useState(0);
  const [next, setNext] = useState<{ place: number; after: string | undefined } | undefined>({
    place: 0,
    after: undefined,
  });
  const [isGoing, setGoing] = useState(true);
  const [problem, setProblem] = useState<string | undefined>();
  useEffect(() => {
    if (!isGoing || next === undefined) return undefined;
    let isOver = false;
    const go = async (): Promise<void> => {
      const path = places[next.place] ?? "/";
      try {
        const page = await call<Found>("search", { path, text, revision, after: next.after });
        if (isOver) return;
        setFound((before) => [...before, ...page.found]);
        setSearched((before) => before + page.searched);
        const isSame = page.after !== undefined;
        const place = isSame ? next.place : next.place + 1;
        setNext(place < places.length ? { place, after: page.after } : undefined);
        const isEnough = page.found.length > 0 && isSame;
        if (isEnough || (searched + page.searched) % SEARCHED_AT_ONCE < page.searched) setGoing(!isSame);
      } catch (thrown) {
        if (isOver) return;
        setProblem(messageOf(thrown));
        setGoing(false);
      }
    };
    void go();
    return () => {
      isOver = true;
    };
  }, [next, isGoing, places, text, revision, searched]);
  const isDone = next === undefined;
  const goOn = (): void => {
    setProblem(undefined);
    setGoing(true);
  };
  return (
    <section class="found" aria-label="Search results">
      <p class="hint" role="status">
        {counted(found.length, "key")} found, {count(searched)} searched
        {isDone ? "" : isGoing ? "…" : ", more to search"}
      </p>
      {problem !== undefined && <p class="problem">{problem}</p>}
      <ul>
        {found.map((path) => (
          <li key={path}>
            <KeyLink path={path} />
          </li>
        ))}
      </ul>
      {!isDone && !isGoing && (
        <button type="button" onClick={goOn}>
          Continue search
        </button>
      )}
    </section>
  );
}
