import { closeSync, openSync, writeSync } from "node:fs";
import { Random } from "../../simulator/world/random.ts";

/** A client call, with the fields of its invocation and completion records. */
export interface Call {
  readonly f: string;
  readonly key?: string;
  /** The argument recorded in the invocation. */
  readonly value: unknown;
  /** Applies the call to the state and returns its result. */
  readonly apply: () => unknown;
  /** Whether the call is exempt from timeouts. */
  readonly completes?: boolean;
}

/** How to generate a history. */
export interface HistoryShape {
  readonly operations: number;
  readonly clients: number;
  /** The share of calls that time out. Half of those take effect. */
  readonly timeouts?: number;
  /** Generates a client's next call. `number` is the call's sequence number across all clients. */
  readonly next: (random: Random, number: number) => Call;
}

/** Number of lines per write. */
const LINES = 10_000;

/**
 * Writes a JSON Lines history of concurrent clients, each with one call in flight. Every call takes effect
 * between its invocation and its completion, so the history is valid.
 */
export function writeHistory(
  file: string,
  seed: number,
  { operations, clients, timeouts, next }: HistoryShape,
): void {
  const random = new Random(seed);
  const output = openSync(file, "w");
  const lines: string[] = [];
  const flush = (): void => void writeSync(output, lines.splice(0).join(""));
  const running = new Map<number, { readonly call: Call; answer?: { readonly value: unknown } }>();
  for (let begun = 0, ended = 0; ended < operations;) {
    const client = random.integer(0, clients - 1);
    const tell = (type: string, { f, key }: Call, value: unknown): void => {
      // A call that returns true or false reports that as its result.
      const outcome = typeof value === "boolean" ? { result: value } : { value };
      lines.push(`${JSON.stringify({ process: client, type, f, key, ...outcome })}\n`);
      if (lines.length >= LINES) flush();
    };
    const one = running.get(client);
    if (one === undefined) {
      if (begun === operations) continue;
      const call = next(random, begun);
      running.set(client, { call });
      tell("invoke", call, call.value);
      begun += 1;
    } else if (one.answer === undefined && timeouts && !one.call.completes && random.chance(timeouts)) {
      if (random.chance(0.5)) one.call.apply();
      ended += 1;
      tell("info", one.call, undefined);
      running.delete(client);
    } else if (one.answer === undefined) {
      one.answer = { value: one.call.apply() };
    } else {
      ended += 1;
      tell("ok", one.call, one.answer.value);
      running.delete(client);
    }
  }
  flush();
  closeSync(output);
}
