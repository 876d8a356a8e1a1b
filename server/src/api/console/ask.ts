import { setImmediate, setTimeout } from "node:timers/promises";
import type { JsonObject, JsonValue } from "@bufbuild/protobuf";
import { RequestError } from "../../operations/errors.js";

/**
 * Makes a call of the protocol, named as in `protocol-calls.ts`, with the rights of whoever looks at the
 * page. "KV/children" lists a directory without counting: see `children.ts`.
 */
export type Ask = (call: string, request: JsonObject) => Promise<JsonObject>;

/**
 * Lets other work go on before each call: many are answered without waiting for anything, and an answer to
 * the page may take thousands.
 */
export function inTurns(ask: Ask): Ask {
  return async (call, request) => {
    await setImmediate();
    return await ask(call, request);
  };
}

/** Milliseconds that one answer to the page may wait for its user's rate: the page gives up after 15 s. */
const RATE_WAIT_MS_MAX = 8_000;

/**
 * For one answer that takes several calls, and so could never be given at a low rate: a call that is refused
 * for its user's rate is made again when that allows. The calls wait in a row, not against each other.
 */
export function withinRate(ask: Ask): Ask {
  const untilMs = performance.now() + RATE_WAIT_MS_MAX;
  let row: Promise<unknown> = Promise.resolve();
  const patiently = async (call: string, request: JsonObject): Promise<JsonObject> => {
    for (;;) {
      try {
        return await ask(call, request);
      } catch (thrown) {
        if (!isOverRate(thrown) || performance.now() + thrown.retryAfterMs > untilMs) throw thrown;
        await setTimeout(thrown.retryAfterMs);
      }
    }
  };
  return (call, request) =>
    ask(call, request).catch((thrown: unknown) => {
      if (!isOverRate(thrown)) throw thrown;
      const answer = row.then(() => patiently(call, request));
      row = answer.catch(() => undefined);
      return answer;
    });
}

/** Whether a call was refused for its user's rate. */
export function isOverRate(thrown: unknown): thrown is RequestError & { readonly retryAfterMs: number } {
  return thrown instanceof RequestError && thrown.code === "OVERLOADED" && thrown.retryAfterMs !== undefined;
}

/** The object that a page sent, or a field of one. */
export function objectIn(value: JsonValue | undefined): JsonObject {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value;
  throw new RequestError("INVALID_ARGUMENT", "the request must be a JSON object");
}

/** The objects of a list in an answer; none where the field is missing. */
export function objectsIn(value: JsonValue | undefined): JsonObject[] {
  return Array.isArray(value) ? value.map(objectIn) : [];
}

/** A text; "" where the field is missing. */
export function textIn(value: JsonValue | undefined, name = "a field"): string {
  if (value === undefined) return "";
  if (typeof value === "string") return value;
  throw new RequestError("INVALID_ARGUMENT", `${name} must be a text`);
}

/** A number, which may come as a text; 0 where the field is missing. */
export function numberIn(value: JsonValue | undefined, name = "a field"): number {
  const number = Number(value ?? 0);
  if (Number.isSafeInteger(number) && number >= 0) return number;
  throw new RequestError("INVALID_ARGUMENT", `${name} must be a whole number from 0`);
}

/** Calls made at a time, so that one page leaves room for everybody else's. */
const AT_ONCE = 16;

/** Applies `work` to all items, some at a time, and keeps their order. */
export async function each<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let from = 0; from < items.length; from += AT_ONCE) {
    results.push(...(await Promise.all(items.slice(from, from + AT_ONCE).map(work))));
  }
  return results;
}

/** The directory of a path; "/" for that of the first level. */
export function directoryOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}
