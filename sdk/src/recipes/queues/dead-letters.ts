import { type LetterStore, readDeadLetters, removeDeadLetters } from "#common/recipes/dead-letters";
import type { QueuePaths } from "#common/recipes/message-queues";
import { InvalidArgument } from "../../errors/quorate-error.ts";
import { compare } from "../../kv/compare.ts";
import type { Entry } from "../../kv/entry.ts";
import { op } from "../../kv/op.ts";
import type { MutationOptions } from "../../kv/options.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { timeLeft } from "../../process/time-left.ts";
import type { MessageClient } from "./message-client.ts";
import type { DeadLetterOptions } from "./options.ts";

/** A message that has reached the delivery limit. */
export interface DeadLetter {
  /** Its key, by which `redrive` and `discard` name it. */
  readonly path: string;
  readonly value: Uint8Array;
  readonly priority: number;
  /** Why its last delivery failed; "" if the receiver gave no reason. */
  readonly reason: string;
  /** When it became a dead letter. See `Entry.timeMs`. */
  readonly timeMs: number | undefined;
}

/** A page of dead letters. */
export interface DeadLetters {
  /** In the order of their paths. */
  readonly letters: readonly DeadLetter[];
  /** Whether there are more: pass the last letter's path as `after`. */
  readonly more: boolean;
}

/** Reads a page of a queue's dead letters. */
export async function listDeadLetters(
  client: MessageClient,
  paths: QueuePaths,
  { limit = 100, after, ...options }: DeadLetterOptions,
): Promise<DeadLetters> {
  const store = storeOf(client, options, timeLeft(options));
  const { letters, more } = await readDeadLetters(store, paths, { limit, after });
  return {
    letters: letters.map(({ letter: { path, value, timeMs }, reason }) => {
      return { path, value, priority: paths.priorityOfDead(path), reason: reason?.text() ?? "", timeMs };
    }),
    more,
  };
}

/** Deletes dead letters, and sends each again if `action` is "redrive". Resolves with their number. */
export async function settleDeadLetters(
  client: MessageClient,
  paths: QueuePaths,
  action: "redrive" | "discard",
  letters: readonly string[] | "all",
  options: MutationOptions,
): Promise<number> {
  const foreign = letters === "all" ? undefined : letters.find((path) => !paths.isDeadLetter(path));
  if (foreign !== undefined)
    throw new InvalidArgument(`${foreign} is not a dead letter of this queue: those are in ${paths.dead}`);
  const left = timeLeft(options);
  return await removeDeadLetters(storeOf(client, options, left), paths, letters, async (letter) => {
    const { path, value, modRevision } = letter;
    const send = op.put(paths.readyLane(paths.priorityOfDead(path)), value, { sequential: true });
    const then = [op.delete(path, { recursive: true }), ...(action === "redrive" ? [send] : [])];
    const compares = [compare.modRevision(path).equals(modRevision)];
    return (await client.txn({ compares, then }, { ...options, ...left() })).succeeded;
  });
}

function storeOf(
  client: MessageClient,
  { signal }: CallOptions,
  left: () => CallOptions,
): LetterStore<Entry> {
  return {
    list: (path, page) => client.list(path, { signal, ...left(), ...page }),
    get: (path) => client.get(path, { signal, ...left() }),
  };
}
