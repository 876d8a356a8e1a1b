import { RequestError } from "../errors.ts";

/** Returns an error if a watch cannot start at revision `start`, where 0 means the next revision. */
export function problemOfStart(start: number, current: number, compacted: number): RequestError | undefined {
  if (start > current + 1) {
    return new RequestError(
      "FUTURE_REVISION",
      `revision ${start} has not happened yet; the current one is ${current}`,
      current,
    );
  }
  if (start !== 0 && start < compacted) {
    return new RequestError(
      "COMPACTED",
      `revision ${start} was compacted; the oldest that can be watched is ${compacted}`,
      compacted,
    );
  }
  return undefined;
}
