import { useLayoutEffect, useState } from "preact/hooks";
import { Icon } from "./icon.tsx";

/** Milliseconds for which a result is shown. It says what has happened, which may soon be untrue. */
const SHOWN_MS = 15_000;

interface Result {
  readonly text: string;
  /** The URL fragment of the place at which the action ended. */
  readonly hash: string;
}

let show: (result: Result) => void = () => undefined;

/** Tells the user the result of an action. An action that goes to another place must do that first. */
export function announce(text: string): void {
  show({ text, hash: location.hash });
}

/** Shows the result of the last action, for a while, or until the user dismisses it or goes elsewhere. */
export function Notice() {
  const [result, setResult] = useState<Result | undefined>();
  useLayoutEffect(() => {
    show = setResult;
    const leave = (): void => setResult((shown) => (shown?.hash === location.hash ? shown : undefined));
    addEventListener("hashchange", leave);
    return () => removeEventListener("hashchange", leave);
  }, []);
  useLayoutEffect(() => {
    const timer = setTimeout(() => setResult(undefined), SHOWN_MS);
    return () => clearTimeout(timer);
  }, [result]);
  return (
    <div aria-live="polite">
      {result !== undefined && (
        <p class="notice">
          {result.text}
          <button type="button" class="quiet" onClick={() => setResult(undefined)} title="Dismiss">
            <Icon name="close" />
            <span class="unseen">Dismiss</span>
          </button>
        </p>
      )}
    </div>
  );
}
