import { grpcServiceDefinition, KVService } from "#proto";
import { outcomeOf } from "../../operations/errors.ts";
import type { Operations } from "../../operations/operations.ts";
import { keyOf } from "../../operations/path.ts";
import type { HistoryPage } from "../../operations/reads/history-page.ts";
import type { ServiceServer } from "../grpc/guarded-server.ts";
import { allBound } from "./history-binding.ts";
import { grpcHandlers, type Method, type MethodList, methodList } from "./method.ts";
import { revision, safeInteger } from "./requests.ts";
import { toEvent } from "./responses/watch-replies.ts";
import { operationMethod, unary } from "./unary.ts";

/** Registers the KV service on a gRPC server. */
export function addKvService(server: ServiceServer, operations: Operations): MethodList {
  const history = historyMethod(operations);
  server.addService(
    { ...grpcServiceDefinition(KVService) },
    allBound(operations.state, {
      get: unary(operations, "get"),
      list: unary(operations, "list"),
      put: unary(operations, "put"),
      delete: unary(operations, "delete"),
      txn: unary(operations, "txn"),
      ...grpcHandlers({ history }),
    }),
  );
  return methodList(KVService, {
    get: operationMethod(operations, "get"),
    list: operationMethod(operations, "list"),
    put: operationMethod(operations, "put"),
    delete: operationMethod(operations, "delete"),
    txn: operationMethod(operations, "txn"),
    history,
  });
}

function historyMethod(operations: Operations): Method<typeof KVService.method.history> {
  return async (call) => {
    const { path, fromRevision, toRevision, limit } = call.request;
    const range = { key: keyOf(path), from: revision(fromRevision), to: revision(toRevision) };
    const page = await outcomeOf<HistoryPage>((done) =>
      operations.history({ client: call.client }, range, safeInteger(limit, "a limit"), done),
    );
    return {
      $typeName: "quorate.v1.HistoryResponse",
      revision: page.revision,
      events: page.changes.map((change) => toEvent(change, false)),
      more: page.more,
    };
  };
}
