import { type DescField, type DescMessage, type JsonValue, ScalarType } from "@bufbuild/protobuf";
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import type { MethodDefinition } from "@grpc/grpc-js";
import { RequestError } from "../../operations/errors.ts";
import { apiBounds } from "../bounds.ts";

/** Maximum message nesting depth that protobuf decoders accept. */
const DEPTH_MAX = 100;

/** The decoder's result for a request that exceeds the limit. */
export const tooManyFields = new RequestError(
  "TOO_LARGE",
  `the request has more than ${apiBounds.requestFieldsMax} fields and list items, including nested ones, or more than ${apiBounds.requestListMax} operations or compares in a list: split it`,
);

/** A method definition that includes the descriptor of its request type. */
type DescribedMethod = MethodDefinition<unknown, unknown> & { readonly requestType?: DescMessage };

/**
 * Wraps a method's decoder so that it counts the fields of a large request before allocating them. The
 * decoder returns {@link tooManyFields} instead of throwing, because an exception would reach the client as
 * INTERNAL.
 */
export function withFieldLimit(method: DescribedMethod): DescribedMethod {
  const { requestType, requestDeserialize } = method;
  if (requestType === undefined) return method;
  return {
    ...method,
    requestDeserialize: (bytes) =>
      hasTooManyFields(requestType, bytes) ? tooManyFields : requestDeserialize(bytes),
  };
}

/**
 * Applies the field limit to health checks and reflection, whose handlers have no typed errors. The decoder
 * throws, and grpc-js rejects the call with the error's message.
 */
export function withThrowingFieldLimit<Request, Response>(
  method: MethodDefinition<Request, Response> & { readonly requestType: DescMessage },
): MethodDefinition<Request, Response> {
  return {
    ...method,
    requestDeserialize: (bytes) => {
      if (hasTooManyFields(method.requestType, bytes)) throw tooManyFields;
      return method.requestDeserialize(bytes);
    },
  };
}

/** @throws Error if a large message is malformed. */
export function hasTooManyFields(type: DescMessage, bytes: Uint8Array): boolean {
  return bytes.length > apiBounds.requestFieldsMax && spend(type, bytes, apiBounds.requestFieldsMax, 1) < 0;
}

/** Applies the same limits to a request in JSON, whose conversion costs far more than its parsing. */
export function hasTooManyJsonFields(request: JsonValue): boolean {
  const pending = [request];
  let left = apiBounds.requestFieldsMax;
  for (let value = pending.pop(); value !== undefined; value = pending.pop()) {
    if (typeof value !== "object" || value === null) continue;
    const items = Array.isArray(value) ? value : Object.values(value);
    left -= items.length;
    const isListOfMessages = Array.isArray(value) && typeof items[0] === "object";
    if (left < 0 || (isListOfMessages && items.length > apiBounds.requestListMax)) return true;
    for (const item of items) pending.push(item);
  }
  return false;
}

/** Subtracts a message's field count from `budget`. Returns a negative number as soon as it is exceeded. */
function spend(type: DescMessage, bytes: Uint8Array, budget: number, depth: number): number {
  if (depth > DEPTH_MAX) return -1;
  const reader = new BinaryReader(bytes);
  const listLengths = new Map<number, number>();
  let left = budget;
  while (left >= 0 && reader.pos < reader.len) {
    const [number, wireType] = reader.tag();
    left -= 1;
    if (wireType !== WireType.LengthDelimited) {
      // Do not skip a protobuf group, so that this loop counts its fields too.
      if (wireType !== WireType.StartGroup && wireType !== WireType.EndGroup) reader.skip(wireType);
      continue;
    }
    const content = reader.bytes();
    const field = type.fields.find((each) => each.number === number);
    if (field?.message !== undefined) {
      const listLength = (listLengths.get(number) ?? 0) + 1;
      if (listLength > apiBounds.requestListMax) return -1;
      listLengths.set(number, listLength);
      left = spend(field.message, content, left, depth + 1);
    } else if (field !== undefined && isPackable(field)) left = spendPacked(content, left);
  }
  return left;
}

function isPackable({ fieldKind, scalar }: DescField): boolean {
  return fieldKind === "list" && scalar !== ScalarType.STRING && scalar !== ScalarType.BYTES;
}

/** The last byte of each number in a packed list is below 128. */
function spendPacked(bytes: Uint8Array, budget: number): number {
  let left = budget;
  for (let at = 0; left >= 0 && at < bytes.length; at += 1) if ((bytes[at] ?? 0) < 128) left -= 1;
  return left;
}
