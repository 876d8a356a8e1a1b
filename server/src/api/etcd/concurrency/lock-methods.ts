import type { Written } from "@quorate/proto";
import { Lock, type LockResponse, type UnlockResponse } from "@quorate/proto/etcd";
import { operationCalls } from "../../../operations/calls.js";
import { outcomeOf } from "../../../operations/errors.js";
import type { Operations } from "../../../operations/operations.js";
import { type DeleteResult, leaseIdOf } from "../../../state-machine/index.js";
import { etcdError } from "../errors.js";
import type { Headers } from "../header.js";
import { keyFromEtcd, keyToEtcd } from "../keys.js";
import { originOf } from "../limits.js";
import { type UnaryMethod, unary } from "../method.js";
import { acquire } from "./acquisition.js";
import { deleteOf, type OwnerQueue } from "./owner-queue.js";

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
