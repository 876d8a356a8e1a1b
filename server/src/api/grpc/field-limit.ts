import { type DescField, type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import type { MethodDefinition } from "@grpc/grpc-js";
import { bounds } from "../../bounds.js";
import { RequestError } from "../../operations/errors.js";

/** Levels of nested messages at which protobuf's decoders give up. */
const DEPTH_MAX = 100;

/** The decoder's result for a request that exceeds the limit. */
export const tooManyFields = new RequestError(
  "TOO_LARGE",
  `the request has more than ${bounds.requestFieldsMax} fields and list items, including nested ones: split it`,
);

/** A method that knows the descriptor of its requests. */
type DescribedMethod = MethodDefinition<unknown, unknown> & { readonly requestType?: DescMessage };

/**
 * The method, with a decoder that counts the fields of a large request before it allocates them. An error
 * thrown there would reach the client as INTERNAL, so it returns {@link tooManyFields} instead.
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
 * The same limit for health checks and reflection, whose handlers have no typed errors. The decoder throws,
 * and grpc-js rejects the call with the message.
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
  return bytes.length > bounds.requestFieldsMax && spend(type, bytes, bounds.requestFieldsMax, 1) < 0;
}

/** Subtracts a message's field count from `budget`. Returns a negative number as soon as it is exceeded. */
function spend(type: DescMessage, bytes: Uint8Array, budget: number, depth: number): number {
  if (depth > DEPTH_MAX) return -1;
  const reader = new BinaryReader(bytes);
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
    if (field?.message !== undefined) left = spend(field.message, content, left, depth + 1);
    else if (field !== undefined && isPackable(field)) left = spendPacked(content, left);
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
