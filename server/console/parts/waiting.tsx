import { Alert } from "./alert.tsx";
import type { Loaded } from "./use-loaded.ts";

/** A placeholder for data that is loading or failed to load. */
export function Waiting({
  of: { problem },
  text = "Loading…",
}: {
  readonly of: Loaded<unknown>;
  readonly text?: string;
}) {
  if (problem === undefined) return <p class="hint">{text}</p>;
  return <Alert problem={problem} />;
}
