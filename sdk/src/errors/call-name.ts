import { AuthService } from "#proto";

/** Maps protocol operation names to their names in the public API. */
const names: Readonly<Record<string, string>> = {
  grant: "lease",
  keepAlive: "keepLeaseAlive",
  timeToLive: "leaseStatus",
  searchAudit: "audit",
  setQuota: "quota.set",
  getQuota: "quota.get",
  listQuotas: "quota.list",
  ...Object.fromEntries(Object.keys(AuthService.method).map((name) => [name, `auth.${name}`])),
};

/** Returns the public method name for `wire`, which is an operation's oneof case or a gRPC method path. */
export function callName(wire: string): string {
  const method = wire.slice(wire.lastIndexOf("/") + 1);
  const name = method.charAt(0).toLowerCase() + method.slice(1);
  return names[name] ?? name;
}
