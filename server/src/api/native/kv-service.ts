import type { handleUnaryCall } from "@grpc/grpc-js";
import {
  grpcServiceDefinition,
  type HistoryRequest,
  type HistoryResponse,
  KVService,
  type Written,
} from "@quorate/proto";
import { outcomeOf } from "../../operations/errors.js";
import type { Operations } from "../../operations/operations.js";
import { keyOf } from "../../operations/path.js";
import type { HistoryPage } from "../../operations/reads/history-page.js";
import { clientOf, type ServiceServer } from "../grpc/guarded-server.js";
import { answered } from "./answered.js";
import { toEvent } from "./answers/watch-replies.js";
import { allBound, type HistoryNode } from "./history-binding.js";
import { revision, wholeNumber } from "./requests.js";
import { unary } from "./unary.js";

/** Adds the key-value calls to a gRPC server. */
export function addKvService(server: ServiceServer, node: HistoryNode, operations: Operations): void {
  server.addService(
    { ...grpcServiceDefinition(KVService) },
    allBound(node, {
      get: unary(operations, "get"),
      list: unary(operations, "list"),
      put: unary(operations, "put"),
      delete: unary(operations, "delete"),
      txn: unary(operations, "txn"),
      history: historyCall(operations),
    }),
  );
}

function historyCall(operations: Operations): handleUnaryCall<HistoryRequest, Written<HistoryResponse>> {
  return answered(async (call) => {
    const { path, fromRevision, toRevision, limit } = call.request;
    const range = { key: keyOf(path), from: revision(fromRevision), to: revision(toRevision) };
    const page = await outcomeOf<HistoryPage>((done) =>
      operations.history({ client: clientOf(call) }, range, wholeNumber(limit, "a limit"), done),
    );
    return {
      $typeName: "quorate.v1.HistoryResponse",
      revision: page.revision,
      events: page.changes.map((change) => toEvent(change, false)),
      more: page.more,
    };
  });
}
