import type { Loaded } from "./use-loaded.js";

/** Stands for what is not loaded yet, or cannot be. */
export function Waiting({
  of: { problem },
  text = "Loading…",
}: {
  readonly of: Loaded<unknown>;
  readonly text?: string;
}) {
  if (problem === undefined) return <p class="hint">{text}</p>;
  return (
    <p class="problem" role="alert">
      {problem}
    </p>
  );
}
