import { isAuthKey } from "../auth/auth-records.ts";
import type { CommandBody, SetAlarm, TxnOperation } from "../command.ts";
import { ALARMS_MAX } from "../limits.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult } from "../results/result.ts";
import type { Limits } from "./agreed-limits.ts";

/** Returns the limits with an alarm raised or cleared. */
export function withAlarm(
  { alarms = [], ...limits }: Limits,
  { member, isRaised }: SetAlarm,
): Limits | ErrorResult {
  const others = alarms.filter((other) => other !== member);
  const all = isRaised ? [...others, member].sort() : others;
  if (all.length > ALARMS_MAX)
    return reject("INVALID_ARGUMENT", `the limit of ${ALARMS_MAX} alarms has been reached: disarm some`);
  return all.length === 0 ? limits : { ...limits, alarms: all };
}

/**
 * Returns an error if an active alarm forbids the command. As in etcd, a transaction is rejected if either
 * branch has a put. Sessions and internal keys are exempt, so that an administrator can log in, delete keys
 * and clear the alarm.
 */
export function checkAlarms(body: CommandBody, { alarms }: Limits): ErrorResult | undefined {
  if (alarms === undefined || !(body.kind === "grant" ? !body.session : putsClientKey(body)))
    return undefined;
  return reject(
    "SPACE_EXCEEDED",
    "an administrator has raised the NOSPACE alarm through the etcd API: `etcdctl alarm disarm` clears it",
  );
}

function putsClientKey(operation: CommandBody | TxnOperation): boolean {
  if (operation.kind === "put") return !isAuthKey(operation.key);
  return (
    operation.kind === "txn" &&
    (operation.then.some(putsClientKey) || operation.otherwise.some(putsClientKey))
  );
}
