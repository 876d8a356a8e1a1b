import { describe, expect, it } from "vitest";
import { bounds as sdk } from "../../../sdk/src/bounds.ts";
import { boundTables, productionBounds as server } from "./bound-tables.ts";

/** The SDK's default `requestTimeoutMs`, and etcdctl's. */
const CLIENT_TIMEOUT_MS = 5_000;

function expectAscending(...values: number[]): void {
  expect(values.filter(Number.isFinite)).toEqual(values.toSorted((a, b) => a - b));
}

it("each of the server's limits is in one table", () => {
  expect(boundTables.flatMap(Object.keys)).toEqual(Object.keys(server));
});

describe("the server's limits", () => {
  it("let the largest value pass through a request, a log entry and a peer's message", () => {
    expectAscending(server.valueBytesMax, server.requestBytesMax, server.entryBytesMax);
    expectAscending(server.entryBytesMax + server.peerBatchBytesMax, server.grpcMessageBytesMax);
  });

  it("let a response hold the largest value and its predecessor", () => {
    expectAscending(2 * server.valueBytesMax, server.responseBytesMax, server.grpcReplyBytesMax);
  });

  it("let a session retain four of the largest responses", () => {
    expectAscending(4 * server.responseBytesMax, server.sessionResultBytesMax);
  });

  it("order the classes of unpaged responses by size, each within its budget", () => {
    expectAscending(server.unreservedBytesMax, server.smallResponsesBytesMax);
    expectAscending(
      server.unreservedBytesMax,
      server.streamedResponseBytesMin,
      server.unpagedResponseBytesMax,
      server.largeResponsesBytesMax,
    );
  });

  it("order the classes of paged responses by size, each within its budget", () => {
    expectAscending(
      server.unreadSmallBytes,
      server.streamUnsentBytesMin,
      server.unreadMediumBytes,
      server.responseBytesMax,
      server.unreadBytesMax,
    );
    expectAscending(server.streamUnsentBytesMin, server.streamUnsentBytesMax, server.streamsUnsentBytesMax);
  });

  it("let a follower queue two replication windows", () => {
    expectAscending(server.appendBytesMax, server.appendInFlightBytesMax, server.logQueueBytesMax / 2);
  });

  it("start a flush of the state before applying has to pause", () => {
    expectAscending(server.flushChangesMax, server.unwrittenChangesMax);
    expectAscending(server.flushBytesMax, server.unwrittenBytesMax);
  });

  it("compact half of the history before all of it, and both before the space is full", () => {
    expectAscending(server.spaceTightRatio, server.spaceFullRatio, 1);
  });

  it("allow the default TTL, and every lease in a backup", () => {
    expectAscending(
      server.leaseTtlMinMs,
      server.sessionTtlDefaultMs,
      server.leaseTtlMaxMs,
      server.etcdLeaseTtlMaxMs,
    );
  });

  it("let the sessions leave a stopping node within its grace period", () => {
    expectAscending(server.sessionsFollowMs + server.sessionsLeaveMsMax, server.shutdownGraceMs);
  });

  it.each(["queuedMsMax", "unreadStalledMs", "minRevisionWaitMs"])(
    "end the wait of %s within a client's default timeout",
    (name) => expectAscending(server[name], CLIENT_TIMEOUT_MS),
  );
});

it.each([
  ["pendingOperationsMax", "sessionInFlightMax"],
  ["batchOperationsMax", "sessionBatchOperationsMax"],
  ["operationBytesMax", "grpcMessageBytesMax"],
  ["importItemsMax", "importItemsMax"],
  ["connectionWatchesMax", "watchesPerStreamMax"],
  ["helloHoldMs", "quorumHoldMaxMs"],
  ["leaveMaxMs", "sessionsLeaveMsMax"],
])("the SDK's %s is within the server's %s", (sdkName, serverName) =>
  expectAscending(sdk[sdkName], server[serverName]),
);
