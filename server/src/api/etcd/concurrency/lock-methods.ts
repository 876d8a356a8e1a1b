import type { Written } from "#proto";
import { Lock, type LockResponse, type UnlockResponse } from "#proto/etcd";
import { operationCalls } from "../../../operations/calls.ts";
import { outcomeOf } from "../../../operations/errors.ts";
import type { Operations } from "../../../operations/operations.ts";
import { type DeleteResult, leaseIdOf } from "../../../state-machine/index.ts";
import { etcdError } from "../errors.ts";
import type { Headers } from "../header.ts";
import { keyFromEtcd, keyToEtcd } from "../keys.ts";
import { originOf } from "../limits.ts";
import { type UnaryMethod, unary } from "../method.ts";
import { acquire } from "./acquisition.ts";
import { deleteOf, type OwnerQueue } from "./owner-queue.ts";

/** Implements etcd's Lock service. */
export function lockMethods(operations: Operations, headers: Headers, queue: OwnerQueue): UnaryMethod[] {
  return [
    unary(
      Lock.method.lock,
      operationCalls.txn,
      async ({ name, lease }, client): Promise<Written<LockResponse>> => {
        if (name.length === 0) throw etcdError("emptyKey");
        const request = { name: keyFromEtcd(name), lease: leaseIdOf(lease), value: undefined, client };
        const { key, revision } = await acquire(operations, queue, request);
        return { $typeName: "v3lockpb.LockResponse", header: headers.at(revision), key: keyToEtcd(key) };
      },
    ),
    unary(
      Lock.method.unlock,
      operationCalls.delete,
      async (request, client): Promise<Written<UnlockResponse>> => {
        if (request.key.length === 0) throw etcdError("emptyKey");
        const command = deleteOf(keyFromEtcd(request.key));
        const { revision } = await outcomeOf<DeleteResult>((done) =>
          operations.change(originOf(client), command, done),
        );
        return { $typeName: "v3lockpb.UnlockResponse", header: headers.at(revision) };
      },
    ),
  ];
}
