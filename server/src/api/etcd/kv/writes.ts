import type { Written } from "#proto";
import {
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  DeleteRangeResponseSchema,
  type PutRequest,
  type PutResponse,
  type ResponseHeader,
} from "#proto/etcd";
import { valueFromBytes } from "../../../codec/bytes.ts";
import {
  type DeleteRange,
  type DeleteResult,
  type Entry,
  leaseIdOf,
  type Put,
  type PutResult,
} from "../../../state-machine/index.ts";
import { etcdError } from "../errors.ts";
import { endFromEtcd, keyFromEtcd } from "../keys.ts";
import { type LongResponse, responseWith } from "../responses/long-response.ts";
import { listOf, toKeyValue } from "./key-value.ts";

/** @throws EtcdError for a request that etcd rejects. */
export function toPut(request: PutRequest): Put {
  if (request.key.length === 0) throw etcdError("emptyKey");
  if (request.ignoreValue && request.value.length !== 0) throw etcdError("valueProvided");
  if (request.ignoreLease && request.lease !== 0n) throw etcdError("leaseProvided");
  return {
    kind: "put",
    key: keyFromEtcd(request.key),
    value: valueFromBytes(request.value),
    lease: leaseIdOf(request.lease),
    sequential: false,
    returnPrevious: request.prevKv,
    ignoreValue: request.ignoreValue,
    ignoreLease: request.ignoreLease,
  };
}

export function toPutResponse(
  { previous }: PutResult,
  header: Written<ResponseHeader>,
): Written<PutResponse> {
  return {
    $typeName: "etcdserverpb.PutResponse",
    header,
    ...(previous && { prevKv: toKeyValue(previous) }),
  };
}

/** @throws EtcdError for a request that etcd rejects. */
export function toDelete(request: DeleteRangeRequest): DeleteRange {
  if (request.key.length === 0) throw etcdError("emptyKey");
  return {
    kind: "delete",
    key: keyFromEtcd(request.key),
    end: endFromEtcd(request.rangeEnd),
    subtree: false,
    returnPrevious: request.prevKv,
  };
}

export function toDeleteResponse(
  { deleted, previous }: DeleteResult,
  header: Written<ResponseHeader>,
): Written<DeleteRangeResponse> | LongResponse {
  return responseWith<DeleteRangeResponse, Entry>(
    DeleteRangeResponseSchema,
    { $typeName: "etcdserverpb.DeleteRangeResponse", header, deleted, prevKvs: [] },
    "prevKvs",
    listOf(previous),
  );
}
