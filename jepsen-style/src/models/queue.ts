import { decideQueue } from "./distinct-queue.ts";
import type { Model, Operation } from "./model.ts";
import { modelOf } from "./object.ts";
import { Vocabulary } from "./vocabulary.ts";

/** A call on a queue. Values are compared by their text. */
export type QueueCall =
  | { readonly f: "enqueue"; readonly key: string; readonly value: string }
  /** The value taken: {@link QUEUE_EMPTY} if there was none, undefined if the outcome is unknown. */
  | { readonly f: "dequeue"; readonly key: string; readonly value: string | undefined };

/** What a dequeue of an empty queue returns; no value can have this text. */
export const QUEUE_EMPTY = "null";

/** Maximum number of values that an explanation shows from the head of a queue. */
const SHOWN_VALUES_MAX = 10;

/**
 * An indeterminate enqueue of a value that no dequeue with a known outcome returned is left out. Had it taken
 * effect, either the value stayed in the queue, and everything behind it too, or an indeterminate dequeue
 * took it, which then need not have happened either. In both cases all other operations have the same results
 * without it. An indeterminate dequeue of a value that nobody enqueued cannot have happened.
 */
function prune(operations: readonly Operation<QueueCall>[]): Operation<QueueCall>[] {
  const taken = new Set<string>();
  for (const { call, completedAt } of operations) {
    if (call.f === "dequeue" && call.value !== undefined && completedAt !== undefined) taken.add(call.value);
  }
  const relevant = operations.filter(
    ({ call, completedAt }) => completedAt !== undefined || call.f !== "enqueue" || taken.has(call.value),
  );
  const enqueued = new Set(relevant.flatMap(({ call }) => (call.f === "enqueue" ? [call.value] : [])));
  return relevant.filter(
    ({ call, completedAt }) =>
      completedAt !== undefined ||
      call.f !== "dequeue" ||
      call.value === undefined ||
      enqueued.has(call.value),
  );
}

function valuesAfter(calls: readonly QueueCall[]): string[] {
  const values: string[] = [];
  let head = 0;
  for (const { f, value } of calls) {
    if (f === "enqueue") values.push(value);
    else if (head < values.length) head += 1;
  }
  return values.slice(head);
}

/** First-in-first-out queues, one per key, initially empty. */
export const queueModel: Model<QueueCall> = modelOf<QueueCall>({
  name: "queue",
  behaviour: (calls) => {
    const values = new Vocabulary();
    for (const { value } of calls) if (value !== undefined) values.symbolOf(value);
    return {
      initial: "",
      step: (state, { f, value }) => {
        if (f === "enqueue") return state + values.symbolOf(value);
        if (value === undefined) return state.slice(Vocabulary.SYMBOL_LENGTH);
        if (value === QUEUE_EMPTY) return state === "" ? state : undefined;
        return state.startsWith(values.symbolOf(value)) ? state.slice(Vocabulary.SYMBOL_LENGTH) : undefined;
      },
    };
  },
  // A dequeue from an empty queue does not change the state.
  readsOnly: ({ f, value }) => f === "dequeue" && value === QUEUE_EMPTY,
  describe: ({ f, value }) => (f === "enqueue" ? `enqueue ${value}` : `dequeue -> ${value ?? "unknown"}`),
  describeStateAfter: (calls) => {
    const waiting = valuesAfter(calls);
    const more = waiting.length - SHOWN_VALUES_MAX;
    return `[${waiting.slice(0, SHOWN_VALUES_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}]`;
  },
  mismatch: (before, { value }) => `expected ${valuesAfter(before)[0] ?? QUEUE_EMPTY}, got ${value}`,
  observes: ({ f }) => f === "dequeue",
  prune,
  decide: (operations) => decideQueue(operations, QUEUE_EMPTY),
});
