import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  Consistency,
  GetQuotaResponseSchema,
  grpcServiceDefinition,
  ListNamesResponseSchema,
  ListQuotasResponseSchema,
  ListRequestSchema,
  type QuotaSchema,
  type SetQuotaRequest,
  SetQuotaResponseSchema,
  SpaceService,
  StatResponseSchema,
} from "#proto";
import { errorOf, outcomeOf } from "../../operations/errors.ts";
import type { Operations, SubtreeSpace } from "../../operations/operations.ts";
import { directoryKeyOf, directoryPathOf, pathOf } from "../../operations/path.ts";
import { permittedNames } from "../../operations/reads/permitted-names.ts";
import type { Key, QuotaUsage, SetQuota } from "../../state-machine/index.ts";
import type { ServiceServer } from "../grpc/guarded-server.ts";
import { allBound } from "./history-binding.ts";
import { grpcHandlers, type Method, type MethodList, methodList, type UnaryCall } from "./method.ts";
import { safeInteger, toFence, toList } from "./requests.ts";

/** Registers the RPCs for subtree sizes and quotas on a gRPC server. */
export function addSpaceService(
  server: ServiceServer,
  operations: Pick<Operations, "stat" | "state" | "cluster">,
): MethodList {
  const { state, cluster } = operations;
  /** @throws RequestError if the caller may not list a subtree. */
  const checkList = (call: UnaryCall<unknown>, key: Key): void => {
    const scope = { key, recursive: true };
    const rejection = state.auth.checkScope(call.caller.user, "list", scope);
    if (rejection !== undefined) throw errorOf(rejection);
  };

  const stat: Method<typeof SpaceService.method.stat> = async (call) => {
    const key = directoryKeyOf(call.request.path);
    const { revision, keys, bytes, quota, spaceBytes, spaceBytesMax } = await outcomeOf<SubtreeSpace>(
      (done) => operations.stat({ client: call.client }, key, done),
    );
    return create(StatResponseSchema, {
      revision: BigInt(revision),
      keys: BigInt(keys),
      bytes: BigInt(bytes),
      ...quotaPart(quota),
      spaceBytes: BigInt(spaceBytes),
      spaceBytesMax: BigInt(spaceBytesMax),
    });
  };

  const listNames: Method<typeof SpaceService.method.listNames> = async ({ request, caller }) => {
    const { path, after, limit } = request;
    const range = toList(create(ListRequestSchema, { path, after, limit, recursive: true }));
    const read = request.consistency === Consistency.SERIALIZABLE ? "afterApply" : "linearizableRead";
    const { entries, more, isPartial } = await state[read]((view) =>
      permittedNames(view, state.auth, caller.user, range),
    );
    const names = entries.map(({ key, lease }) => ({ path: pathOf(key), leased: lease !== 0 }));
    return create(ListNamesResponseSchema, { names, more, partial: isPartial });
  };

  const getQuota: Method<typeof SpaceService.method.getQuota> = async (call) => {
    const key = directoryKeyOf(call.request.path);
    const quota = await state.linearizableRead((view) => {
      checkList(call, key);
      return view.quota(key);
    });
    return create(GetQuotaResponseSchema, quotaPart(quota));
  };

  const listQuotas: Method<typeof SpaceService.method.listQuotas> = async (call) => {
    const quotas = await state.linearizableRead((view) => {
      checkList(call, "");
      return view.quotas();
    });
    return create(ListQuotasResponseSchema, { quotas: quotas.map(toQuota) });
  };

  const setQuota: Method<typeof SpaceService.method.setQuota> = async (call) => {
    const command = toSetQuota(call.request);
    const fence = toFence(call.request.fence);
    const { revision, quota } = await cluster.setQuota(call.caller.user, command, fence);
    return create(SetQuotaResponseSchema, { revision: BigInt(revision), ...quotaPart(quota) });
  };

  const methods = { stat, listNames, setQuota, getQuota, listQuotas };
  server.addService({ ...grpcServiceDefinition(SpaceService) }, allBound(state, grpcHandlers(methods)));
  return methodList(SpaceService, methods);
}

function toSetQuota(request: SetQuotaRequest): SetQuota {
  return {
    kind: "quota",
    key: directoryKeyOf(request.path),
    keysMax: safeInteger(request.keysMax, "a quota's key limit"),
    bytesMax: safeInteger(request.bytesMax, "a quota's byte limit"),
  };
}

function quotaPart(quota: QuotaUsage | undefined): { quota?: MessageInitShape<typeof QuotaSchema> } {
  return quota === undefined ? {} : { quota: toQuota(quota) };
}

export function toQuota({
  key,
  keysMax,
  bytesMax,
  keys,
  bytes,
}: QuotaUsage): MessageInitShape<typeof QuotaSchema> {
  return {
    path: directoryPathOf(key),
    keysMax: BigInt(keysMax),
    bytesMax: BigInt(bytesMax),
    keys: BigInt(keys),
    bytes: BigInt(bytes),
  };
}
