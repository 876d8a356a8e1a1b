import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  type GetQuotaRequest,
  type GetQuotaResponse,
  GetQuotaResponseSchema,
  grpcServiceDefinition,
  type ListQuotasRequest,
  type ListQuotasResponse,
  ListQuotasResponseSchema,
  type QuotaSchema,
  type SetQuotaRequest,
  type SetQuotaResponse,
  SetQuotaResponseSchema,
  SpaceService,
  type StatRequest,
  type StatResponse,
  StatResponseSchema,
} from "@quorate/proto";
import { errorOf, outcomeOf } from "../../operations/errors.js";
import type { Operations, SubtreeSpace } from "../../operations/operations.js";
import { directoryKeyOf, directoryPathOf } from "../../operations/path.js";
import type { Key, QuotaUsage, SetQuota } from "../../state-machine/index.js";
import { callerOf, clientOf, type ServiceServer } from "../grpc/guarded-server.js";
import { answered } from "./answered.js";
import { allBound, type HistoryNode } from "./history-binding.js";
import { toFence, wholeNumber } from "./requests.js";

/** Adds the calls about the size and quotas of subtrees to a gRPC server. */
export function addSpaceService(
  server: ServiceServer,
  node: HistoryNode,
  operations: Pick<Operations, "stat" | "state" | "cluster">,
): void {
  const { state, cluster } = operations;
  /** @throws RequestError if the caller may not list a subtree. */
  const checkList = (call: Parameters<typeof callerOf>[0], key: Key): void => {
    const scope = { key, recursive: true };
    const refusal = state.auth.refusalOfScope(callerOf(call).user, "list", scope);
    if (refusal !== undefined) throw errorOf(refusal);
  };

  const stat = answered<StatRequest, StatResponse>(async (call) => {
    const key = directoryKeyOf(call.request.path);
    const { revision, keys, bytes, quota, spaceBytes, spaceBytesMax } = await outcomeOf<SubtreeSpace>(
      (done) => operations.stat({ client: clientOf(call) }, key, done),
    );
    return create(StatResponseSchema, {
      revision: BigInt(revision),
      keys: BigInt(keys),
      bytes: BigInt(bytes),
      ...quotaPart(quota),
      spaceBytes: BigInt(spaceBytes),
      spaceBytesMax: BigInt(spaceBytesMax),
    });
  });

  const getQuota = answered<GetQuotaRequest, GetQuotaResponse>(async (call) => {
    const key = directoryKeyOf(call.request.path);
    const quota = await state.linearizableRead((view) => {
      checkList(call, key);
      return view.quota(key);
    });
    return create(GetQuotaResponseSchema, quotaPart(quota));
  });

  const listQuotas = answered<ListQuotasRequest, ListQuotasResponse>(async (call) => {
    const quotas = await state.linearizableRead((view) => {
      checkList(call, "");
      return view.quotas();
    });
    return create(ListQuotasResponseSchema, { quotas: quotas.map(toQuota) });
  });

  const setQuota = answered<SetQuotaRequest, SetQuotaResponse>(async (call) => {
    const command = toSetQuota(call.request);
    const fence = toFence(call.request.fence);
    const { revision, quota } = await cluster.setQuota(callerOf(call).user, command, fence);
    return create(SetQuotaResponseSchema, { revision: BigInt(revision), ...quotaPart(quota) });
  });

  server.addService(
    { ...grpcServiceDefinition(SpaceService) },
    allBound(node, { stat, setQuota, getQuota, listQuotas }),
  );
}

function toSetQuota(request: SetQuotaRequest): SetQuota {
  return {
    kind: "quota",
    key: directoryKeyOf(request.path),
    keysMax: wholeNumber(request.keysMax, "the number of keys of a quota"),
    bytesMax: wholeNumber(request.bytesMax, "the number of bytes of a quota"),
  };
}

function quotaPart(quota: QuotaUsage | undefined): { quota?: MessageInitShape<typeof QuotaSchema> } {
  return quota === undefined ? {} : { quota: toQuota(quota) };
}

function toQuota({ key, keysMax, bytesMax, keys, bytes }: QuotaUsage): MessageInitShape<typeof QuotaSchema> {
  return {
    path: directoryPathOf(key),
    keysMax: BigInt(keysMax),
    bytesMax: BigInt(bytesMax),
    keys: BigInt(keys),
    bytes: BigInt(bytes),
  };
}
