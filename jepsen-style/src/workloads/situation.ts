import type { Completion, Invoke, Situation } from "./workload.ts";

type Success = Extract<Completion, { readonly type: "ok" }>;

/** Defines a situation by a test of each completed operation. */
export function situation(
  name: string,
  promise: string,
  counts: (invoke: Invoke, completion: Success) => boolean,
): Situation {
  return {
    name,
    promise,
    observe: (invoke) => (completion) => completion.type === "ok" && counts(invoke, completion),
  };
}

/** Defines a situation that every completed call of a function is in. */
export function callsOf(f: string, name: string, promise: string): Situation {
  return situation(name, promise, (invoke) => invoke.f === f);
}

/** Defines a situation that clients mark with a note in the history. */
export function noted(note: string, name: string, promise: string): Situation {
  return situation(name, promise, (_, completion) => completion.note === note);
}
