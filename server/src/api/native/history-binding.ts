import { type handleUnaryCall, Metadata, type ServerUnaryCall, type sendUnaryData } from "@grpc/grpc-js";
import { metadataNames } from "@quorate/proto";
import { RequestError } from "../../operations/errors.js";
import type { StateReader } from "../../operations/state-reader.js";
import { toGrpcError } from "./errors.js";

/**
 * Metadata of unary calls: in a request, the history that it continues from; in a response, that of the node.
 */
export const HISTORY_HEADER = metadataNames.history;

/** The part of the state that binding needs. */
export type History = Pick<StateReader, "historyId">;

/**
 * Why a request that continues from the history `expected`, "" for any, must be refused; undefined if it may
 * be served.
 *
 * Invariant: a request that names a history is answered from the state of that history, or with an error. A
 * state without a history id may be that of a new cluster or of a node that lags, so it serves no request
 * that names one.
 */
export function problemOfHistory({ historyId }: History, expected: string): RequestError | undefined {
  if (expected === "" || expected === historyId) return undefined;
  if (historyId === "") {
    return new RequestError(
      "UNAVAILABLE",
      `this node does not know its history ID yet, so it cannot serve a request for history ${expected}: use another node, or retry`,
    );
  }
  return new RequestError(
    "HISTORY_CHANGED",
    `the data here has history ${historyId}, but the request is for history ${expected}: the cluster lost its data or was restored from a backup, or another cluster is at this endpoint; revisions, sessions, locks and leases of ${expected} are not valid here: check the endpoints, then reconnect and read again`,
  );
}

/** Wraps a call: it is refused if it names another history, and its response names the node's. */
export function boundToHistory<Request, Response>(
  state: History,
  handler: handleUnaryCall<Request, Response>,
): handleUnaryCall<Request, Response> {
  return (call: ServerUnaryCall<Request, Response>, callback: sendUnaryData<Response>) => {
    const problem = problemOfHistory(state, expectedBy(call.metadata));
    if (problem !== undefined) {
      callback(toGrpcError(problem));
      return;
    }
    handler(call, (error, response, trailer, flags) => {
      const { historyId } = state;
      if (error === null && historyId !== "") {
        const metadata = new Metadata();
        metadata.set(HISTORY_HEADER, historyId);
        call.sendMetadata(metadata);
      }
      callback(error, response, trailer, flags);
    });
  };
}

/** Binds all calls of a service. */
export function allBound<Calls extends object>(state: History, calls: Calls): Calls {
  const bound = Object.entries(calls).map(([name, handler]) => [name, boundToHistory(state, handler)]);
  return Object.fromEntries(bound);
}

/** The history that a request names; "" for none. */
export function expectedBy(metadata: Metadata): string {
  return metadata.get(HISTORY_HEADER)[0]?.toString() ?? "";
}
