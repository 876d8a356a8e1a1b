import { isOperation } from "../../operations/calls.ts";
import type { Operations } from "../../operations/operations.ts";
import type { RequestCheck } from "./checked-method.ts";
import { etcdError } from "./errors.ts";
import { translated } from "./translated.ts";

/** The bytes fields that hold a key, in any request. `name` is that of a lock or an election. */
const keyFields = new Set(["key", "rangeEnd", "name"]);

/** Rejects a request with an oversized key, before anything copies or keeps the key. */
export function keyLimit(operations: Pick<Operations, "state" | "reject">): RequestCheck {
  const check = (request: object): void => {
    if (hasLongerKey(request, operations.state.keyBytesMax)) throw etcdError("requestTooLarge");
  };
  // `Guard` records the calls that are not operations.
  return (request, client, call) =>
    isOperation(call) ? translated(operations, call.name, client, request, check) : check(request);
}

/** Does not recurse, because the depth of nested transactions has not been checked yet. */
function hasLongerKey(request: object, bytesMax: number): boolean {
  const parts = [request];
  for (const part of parts) {
    for (const field in part) {
      const value: unknown = Reflect.get(part, field);
      if (typeof value !== "object" || value === null) continue;
      if (!(value instanceof Uint8Array)) parts.push(value);
      else if (value.length > bytesMax && keyFields.has(field)) return true;
    }
  }
  return false;
}
