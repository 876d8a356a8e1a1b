import { Fenced } from "./quorate-error.js";

/** The revision that a write reads at if one of its locks is lost; see `kv/joint-fence.ts`. */
export const UNREACHABLE_REVISION = 9_007_007_007_007_007;

/** Explains the rejection of `UNREACHABLE_REVISION`; undefined for the rejection of any other revision. */
export function jointFenceLostError(rejection: string, options?: ErrorOptions): Fenced | undefined {
  if (!rejection.includes(String(UNREACHABLE_REVISION))) return undefined;
  return new Fenced("one of the locks that fence this write is no longer held", options);
}
