import type { DescService, JsonObject } from "@bufbuild/protobuf";
import { AuthService, ClusterService, KVService, LeaseService, SpaceService } from "@quorate/proto";
import type { DescribedCall } from "./in-process-calls.js";

/**
 * The calls of the protocol that the page makes itself. Those that turn authentication on or off, and those
 * that give away hashes of secrets, are left to the command line.
 */
const offered: readonly (readonly [DescService, readonly string[]])[] = [
  [KVService, ["get", "list", "put", "delete", "txn", "history"]],
  [LeaseService, ["leases", "timeToLive", "revoke"]],
  [SpaceService, ["stat", "listQuotas", "setQuota"]],
  [
    ClusterService,
    ["status", "report", "members", "addMember", "promoteMember", "removeMember", "transferLeadership"],
  ],
  [
    AuthService,
    [
      ...["whoAmI", "login", "check", "setPassword"],
      ...["listUsers", "setUser", "deleteUser", "listRoles", "setRole", "deleteRole"],
      ...["listTokens", "createToken", "deleteToken"],
    ],
  ],
];

/** By service and name, such as "KV/list". */
const calls: ReadonlyMap<string, DescribedCall> = new Map(
  offered.flatMap(([service, names]) =>
    names.map((name) => {
      const method = service.method[name];
      if (method === undefined) throw new Error(`${service.typeName} has no call ${name}`);
      const { input, output } = method;
      const short = service.name.replace(/Service$/, "");
      return [`${short}/${name}`, { path: `/${service.typeName}/${method.name}`, input, output }] as const;
    }),
  ),
);

/** Items in one answer to the page: some milliseconds to write as JSON. */
const ITEMS_MAX = 1_000;

/** The request, with a limit where its call has one. */
export function bounded({ input }: DescribedCall, request: JsonObject): JsonObject {
  if (input.field.limit === undefined) return request;
  const limit = Number(request.limit ?? 0);
  return limit > 0 && limit <= ITEMS_MAX ? request : { ...request, limit: ITEMS_MAX };
}

/** The call of that name; undefined if the console has none. */
export function protocolCall(name: string): DescribedCall | undefined {
  return calls.get(name);
}

/** The calls that a read-only console permits. Signing in needs `Auth/login`. */
const reading: ReadonlySet<string> = new Set([
  ...[
    "KV/get",
    "KV/list",
    "KV/history",
    "Lease/leases",
    "Lease/timeToLive",
    "Space/stat",
    "Space/listQuotas",
  ],
  ...["Cluster/status", "Cluster/report", "Cluster/members"],
  ...["Auth/whoAmI", "Auth/login", "Auth/check", "Auth/listUsers", "Auth/listRoles", "Auth/listTokens"],
]);

/** Whether `name` is a call of the protocol that can change the cluster. */
export function isChange(name: string): boolean {
  return calls.has(name) && !reading.has(name);
}
