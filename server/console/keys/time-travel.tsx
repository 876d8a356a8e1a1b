import { useLayoutEffect, useState } from "preact/hooks";
import { parseTime, timeExamples } from "#common/point-in-time";
import { call, messageOf } from "../api/request.ts";
import { keyAddress } from "../frame/route.ts";
import { Alert } from "../parts/alert.tsx";
import { count, moment } from "../parts/quantity.ts";
import { useTimes } from "../parts/use-times.ts";

interface TimeTravelProps {
  /** The selected key; "" for none. */
  readonly path: string;
  /** The revision that is shown; 0 for the present. */
  readonly revision: number;
}

/** The field that selects a past revision, by its number or by a time. */
export function TimeTravelField({
  path,
  revision,
  latest,
}: TimeTravelProps & { readonly latest: number | undefined }) {
  const [problem, setProblem] = useState<string | undefined>();
  useLayoutEffect(() => setProblem(undefined), [path, revision]);
  const travel = async (text: string): Promise<void> => {
    try {
      location.hash = keyAddress(path, await revisionOf(text.trim()));
      setTyped(undefined);
      setProblem(undefined);
    } catch (thrown) {
      setProblem(messageOf(thrown));
    }
  };
  const [typed, setTyped] = useState<{ readonly text: string; readonly at: number } | undefined>();
  return (
    <>
      <label class="travel">
        As of revision or time
        <input
          value={typed?.at === revision ? typed.text : revision || ""}
          spellcheck={false}
          placeholder={latest === undefined ? "now" : `now, ${count(latest)}`}
          onInput={(event) => setTyped({ text: event.currentTarget.value, at: revision })}
          onChange={(event) => void travel(event.currentTarget.value)}
        />
      </label>
      <Alert problem={problem} />
    </>
  );
}

async function revisionOf(text: string): Promise<number> {
  // The console shows revisions with thousands separators, so they are pasted that way.
  if (/^(\d{0,15}|\d{1,3}(,\d{3}){1,4})$/.test(text)) return Number(text.replaceAll(",", ""));
  const timeMs = timeIn(text);
  const { revision, isExact } = await call<{ revision: number; isExact: boolean }>("revision-at", {
    // The console prints times without their milliseconds. Such a time includes the change that it was printed for.
    timeMs: timeMs + (/\d:\d\d:\d\d$/.test(text) ? 999 : 0),
  });
  if (!isExact)
    throw new Error(
      `The retained history has no record of ${moment(timeMs)}. Enter a later time, or a revision.`,
    );
  if (revision === 0) throw new Error(`The store was empty at ${moment(timeMs)}.`);
  return revision;
}

/** Parses a time that the user entered. Throws an Error that lists the accepted forms. */
export function timeIn(text: string): number {
  const timeMs = parseTime(text, Date.now());
  if (timeMs === undefined) throw new Error(`"${text}" is not a time. Enter ${timeExamples}.`);
  return Math.max(1, Math.round(timeMs));
}

/** A banner indicating that the page shows a past revision. */
export function TimeTravelBanner({ path, revision }: TimeTravelProps) {
  const timeMs = useTimes([String(revision)])(String(revision));
  return (
    <p class="banner risky past" role="status">
      <strong>
        You are viewing revision {count(revision)}
        {timeMs !== undefined && `, written ${moment(timeMs)}`}.
      </strong>{" "}
      <a href={keyAddress(path, 0)}>Return to the present</a>
    </p>
  );
}
