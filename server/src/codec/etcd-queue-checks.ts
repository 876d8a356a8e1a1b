import type { CommandBody, TxnOperation } from "../state-machine/command.js";

/** Whether a command contains a put that must fail if an etcd client holds or waits for the same lock. */
export function checksEtcdQueue(body: CommandBody | TxnOperation): boolean {
  if (body.kind === "put") return body.unlessEtcdQueued === true;
  return body.kind === "txn" && (body.then.some(checksEtcdQueue) || body.otherwise.some(checksEtcdQueue));
}

/** Returns the command or operation with its checks for queued etcd clients removed. */
export function withoutEtcdQueueChecks<Body extends CommandBody | TxnOperation>(body: Body): Body {
  if (body.kind === "put") return { ...body, unlessEtcdQueued: undefined };
  if (body.kind !== "txn") return body;
  const { then, otherwise } = body;
  return {
    ...body,
    then: then.map(withoutEtcdQueueChecks),
    otherwise: otherwise.map(withoutEtcdQueueChecks),
  };
}
