import { type handleUnaryCall, Metadata, type ServerUnaryCall, type sendUnaryData } from "@grpc/grpc-js";
import { metadataNames } from "#proto";
import { RequestError } from "../../operations/errors.ts";
import type { StateReader } from "../../operations/state-reader.ts";
import { toGrpcError } from "./errors.ts";

/**
 * The metadata key for the history ID of unary calls. A request carries the ID that the client expects, and a
 * response the node's ID.
 */
export const HISTORY_HEADER = metadataNames.history;

/** The part of the state needed to check history IDs. */
export type History = Pick<StateReader, "historyId">;

/**
 * Returns an error unless this node has the history ID `expected`. "" matches any history.
 *
 * Invariant: a request with a history ID is served from that history, or fails. A node without a history ID
 * may belong to a new cluster or be lagging, so it rejects every request that has one.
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

/**
 * Wraps a call so that it rejects requests with a different history ID, and returns the node's history ID.
 */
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

/** Applies {@link boundToHistory} to all calls of a service. */
export function allBound<Calls extends object>(state: History, calls: Calls): Calls {
  const bound = Object.entries(calls).map(([name, handler]) => [name, boundToHistory(state, handler)]);
  return Object.fromEntries(bound);
}

/** Returns the history ID in a request's metadata, or "" if there is none. */
export function expectedBy(metadata: Metadata): string {
  return metadata.get(HISTORY_HEADER)[0]?.toString() ?? "";
}
