import {
  Consistency,
  type Fence,
  type Operation,
  type OperationResult,
  type TxnOperation,
  type TxnRequest,
} from "#proto";
import { bounds } from "../bounds.ts";
import { callName } from "../errors/call-name.ts";
import {
  Internal,
  type MutationId,
  OutcomeUnknown,
  type QuorateError,
  TooLarge,
} from "../errors/quorate-error.ts";
import { errorOfWire } from "../errors/wire-error.ts";
import type { CallOptions } from "../process/call-options.ts";

/** A request for a single operation of any type. */
export type OperationRequest = Exclude<Operation["operation"], { case: undefined }>;

/** A server's response to a successful operation. */
export type OperationResponse = Exclude<OperationResult["result"], { case: undefined } | { case: "error" }>;

/** Runs operations: over a session's stream, or as unary calls. */
export interface OperationRunner {
  /** The session the operations belong to, 0 for none. */
  readonly sessionId: number;
  /**
   * Runs one operation and converts its response. Rejects with a QuorateError; with OutcomeUnknown when a
   * mutation may have been applied.
   */
  run<T>(
    request: OperationRequest,
    convert: (response: OperationResponse) => T,
    options: CallOptions & { readonly history?: string | undefined },
  ): Promise<T>;
}

/** Builds the error for a response that does not match its request. */
export function unexpectedResponse(
  expected: OperationRequest["case"],
  response: OperationResponse,
): Internal {
  return new Internal(`protocol violation: got a ${response.case} response to a ${expected} request`);
}

/** Turns a wire result into a response or an error. */
export function responseOf(result: OperationResult["result"]): OperationResponse | QuorateError {
  if (result.case === undefined)
    return new Internal("the response has a type that this client does not know");
  if (result.case === "error") return errorOfWire(result.value);
  return result;
}

/**
 * Converts a response with `convert`. If conversion fails for a read, rethrows the error. If it fails for a
 * mutation, which has already been applied, throws OutcomeUnknown. `mutationId` returns the mutation's ID if
 * it ran on a session.
 */
export function converted<T>(
  request: OperationRequest,
  response: OperationResponse,
  convert: (response: OperationResponse) => T,
  mutationId?: () => MutationId,
): T {
  try {
    return convert(response);
  } catch (cause) {
    if (!isMutation(request)) throw cause;
    const message = `${callName(request.case)}: cannot decode the response: ${String(cause)}`;
    const mutation = mutationId?.();
    throw new OutcomeUnknown(message, mutation === undefined ? { cause } : { cause, mutation });
  }
}

/** Whether the operation can change anything. */
export function isMutation(request: OperationRequest): boolean {
  switch (request.case) {
    case "put":
    case "delete":
    case "grant":
    case "revoke":
      return true;
    case "get":
    case "list":
    case "keepAlive":
    case "timeToLive":
      return false;
    case "txn":
      return mutates(request.value);
  }
}

/** Whether a node can serve the operation without a quorum. */
export function isSerializable({ case: kind, value }: Operation["operation"]): boolean {
  return (kind === "get" || kind === "list") && value.consistency === Consistency.SERIALIZABLE;
}

function mutates(txn: TxnRequest): boolean {
  return txn.then.some(isChange) || txn.otherwise.some(isChange);
}

function isChange({ operation }: TxnOperation): boolean {
  return operation.case !== undefined && isMutation(operation);
}

/** Upper bound on the bytes that protobuf tags, lengths and numbers add to an operation. */
const OPERATION_OVERHEAD_BYTES = 96;

/** Returns an upper bound on a string's UTF-8 size: three bytes per UTF-16 code unit. */
function textBytes(text: string): number {
  return 3 * text.length;
}

/** Returns `operationBytes`. Throws TooLarge if no server could receive the operation. */
export function checkedBytes(request: OperationRequest): number {
  const bytes = operationBytes(request);
  if (bytes > bounds.operationBytesMax) {
    const size = `about ${bytes} bytes (at most ${bounds.operationBytesMax})`;
    throw new TooLarge(`${callName(request.case)}: the request is too large: ${size}`);
  }
  return bytes;
}

/** Estimates an operation's encoded size. The estimate is at least the total size of its paths and values. */
export function operationBytes(request: OperationRequest): number {
  switch (request.case) {
    case "put": {
      const { path, value } = request.value;
      return OPERATION_OVERHEAD_BYTES + textBytes(path) + value.length + fenceBytes(request.value);
    }
    case "get":
      return OPERATION_OVERHEAD_BYTES + textBytes(request.value.path);
    case "delete":
      return OPERATION_OVERHEAD_BYTES + textBytes(request.value.path) + fenceBytes(request.value);
    case "list":
      return OPERATION_OVERHEAD_BYTES + textBytes(request.value.path) + textBytes(request.value.after);
    case "txn":
      return OPERATION_OVERHEAD_BYTES + txnBytes(request.value);
    case "keepAlive":
      return OPERATION_OVERHEAD_BYTES + 10 * request.value.leaseIds.length;
    case "grant":
    case "revoke":
      return OPERATION_OVERHEAD_BYTES + fenceBytes(request.value);
    case "timeToLive":
      return OPERATION_OVERHEAD_BYTES + textBytes(request.value.after);
  }
}

function fenceBytes({ fence }: { readonly fence?: Fence | undefined }): number {
  if (fence === undefined) return 0;
  return [fence, ...fence.locks].reduce((sum, { key }) => sum + OPERATION_OVERHEAD_BYTES + textBytes(key), 0);
}

function txnBytes(txn: TxnRequest): number {
  let bytes = fenceBytes(txn);
  for (const condition of txn.compares) {
    bytes += OPERATION_OVERHEAD_BYTES + textBytes(condition.path);
    if (condition.target.case === "value") bytes += condition.target.value.length;
  }
  return bytes + branchBytes(txn.then) + branchBytes(txn.otherwise);
}

function branchBytes(branch: readonly TxnOperation[]): number {
  let bytes = 0;
  for (const { operation } of branch) {
    if (operation.case !== undefined) bytes += operationBytes(operation);
  }
  return bytes;
}

/** Whether the timeout restarts while the response is arriving. An explicit timeout never does. */
export function isPage(request: OperationRequest, { timeoutMs }: CallOptions): boolean {
  return request.case === "list" && timeoutMs === undefined;
}
