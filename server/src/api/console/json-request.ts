import type { IncomingMessage, ServerResponse } from "node:http";
import {
  type DescMessage,
  fromJson,
  type JsonObject,
  type JsonValue,
  type MessageShape,
} from "@bufbuild/protobuf";
import { errorDefinitions } from "#proto";
import { bounds } from "../../bounds.ts";
import { problemOf, RequestError } from "../../operations/errors.ts";
import { hasTooManyJsonFields, tooManyFields } from "../grpc/field-limit.ts";

/** Maximum request size: the client port's limit, allowing for JSON encoding. */
const BODY_BYTES_MAX = bounds.requestBytesMax * 1.5;
/**
 * The size limit and read timeout of an unauthenticated request, which holds only a name and password or a
 * token.
 */
const ANONYMOUS_BYTES_MAX = 16_384;
const ANONYMOUS_TIMEOUT_MS = 5_000;
/**
 * An oversized request is still drained up to this many bytes. Closing the connection while the client is
 * sending would reset it, and the client would never see the response.
 */
const DROPPED_BYTES_MAX = 16_777_216;

const statuses: Readonly<Record<string, number>> = {
  INVALID_ARGUMENT: 400,
  OUT_OF_RANGE: 400,
  UNAUTHENTICATED: 401,
  PERMISSION_DENIED: 403,
  NOT_FOUND: 404,
  ALREADY_EXISTS: 409,
  FAILED_PRECONDITION: 409,
  RESOURCE_EXHAUSTED: 429,
  UNAVAILABLE: 503,
  DEADLINE_EXCEEDED: 504,
};

/** @throws RequestError */
export async function readJson(request: IncomingMessage, bytesMax = BODY_BYTES_MAX): Promise<JsonObject> {
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    length += part.length;
    if (length <= bytesMax) parts.push(part);
    else if (length > DROPPED_BYTES_MAX) break;
  }
  if (length > bytesMax) throw new RequestError("TOO_LARGE", `the request exceeds ${bytesMax} bytes`);
  try {
    return objectIn(JSON.parse(Buffer.concat(parts).toString("utf8") || "{}"));
  } catch (thrown) {
    if (thrown instanceof RequestError) throw thrown;
    throw new RequestError("INVALID_ARGUMENT", "the request is not JSON");
  }
}

/** Reads the body of a possibly unauthenticated request. @throws RequestError */
export async function readShortJson(request: IncomingMessage): Promise<JsonObject> {
  const late = setTimeout(() => request.destroy(), ANONYMOUS_TIMEOUT_MS);
  try {
    return await readJson(request, ANONYMOUS_BYTES_MAX);
  } finally {
    clearTimeout(late);
  }
}

export function sendJson(response: ServerResponse, status: number, body: JsonValue): void {
  if (response.headersSent || response.destroyed) return;
  response.writeHead(status, {
    "content-type": "application/json",
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
  });
  response.setTimeout(bounds.clientStalledMs);
  response.end(JSON.stringify(body));
}

/** Sends an error response with the stable error code and advice. */
export function sendProblem(response: ServerResponse, thrown: unknown): void {
  const { code, message, revision, retryAfterMs } = problemOf(thrown);
  const status = statuses[errorDefinitions[code].grpcStatus ?? ""] ?? 500;
  sendJson(response, status, {
    error: { code, message, revision, ...(retryAfterMs === undefined ? {} : { retryAfterMs }) },
  });
}

/** Reads a request body, or one of its fields, as a JSON object. */
export function objectIn(value: JsonValue | undefined): JsonObject {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value;
  throw new RequestError("INVALID_ARGUMENT", "the request must be a JSON object");
}

/** Reads a string field; "" if it is missing. */
export function textIn(value: JsonValue | undefined, name = "a field"): string {
  if (value === undefined) return "";
  if (typeof value === "string") return value;
  throw new RequestError("INVALID_ARGUMENT", `${name} must be a string`);
}

/** Reads a number field, which may be encoded as a string; 0 if it is missing. */
export function numberIn(value: JsonValue | undefined, name = "a field"): number {
  const number = Number(value ?? 0);
  if (Number.isSafeInteger(number) && number >= 0) return number;
  throw new RequestError("INVALID_ARGUMENT", `${name} must be a non-negative integer`);
}

/** Parses a native API message from its protobuf JSON form. */
export function messageIn<Desc extends DescMessage>(desc: Desc, given: JsonObject): MessageShape<Desc> {
  if (hasTooManyJsonFields(given)) throw tooManyFields;
  try {
    return fromJson(desc, given);
  } catch (thrown) {
    throw new RequestError("INVALID_ARGUMENT", thrown instanceof Error ? thrown.message : String(thrown));
  }
}
