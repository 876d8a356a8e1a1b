import type { DescMethodUnary, JsonObject } from "@bufbuild/protobuf";
import { AuthService, ClusterService, KVService, LeaseService, SpaceService } from "#proto";
import { calls } from "../native/calls.ts";
import { messageJson, pathOfMethod, type Reader } from "./console-client.ts";
import { messageIn } from "./json-request.ts";

const kv = KVService.method;
const lease = LeaseService.method;
const space = SpaceService.method;
const cluster = ClusterService.method;
const auth = AuthService.method;

/**
 * The methods of the native API that the page calls itself. Those that enable or disable authentication, and
 * those that return hashes of secrets, are left to the command line.
 */
const offered: readonly DescMethodUnary[] = [
  ...[kv.get, kv.list, kv.put, kv.delete, kv.txn, kv.history],
  ...[lease.leases, lease.timeToLive, lease.grant, lease.revoke],
  ...[space.stat, space.setQuota],
  ...[cluster.status, cluster.report, cluster.members],
  ...[
    cluster.addMember,
    cluster.promoteMember,
    cluster.removeMember,
    cluster.replaceMember,
    cluster.transferLeadership,
  ],
  ...[auth.whoAmI, auth.login, auth.check, auth.setPassword],
  ...[auth.listUsers, auth.setUser, auth.deleteUser, auth.listRoles, auth.setRole, auth.deleteRole],
  ...[auth.listTokens, auth.createToken, auth.deleteToken],
];

const byName: ReadonlyMap<string, DescMethodUnary> = new Map(
  offered.map((desc) => [`${desc.parent.name.replace(/Service$/, "")}/${desc.localName}`, desc]),
);

/** Maximum number of items per response. Serializing them as JSON takes a few milliseconds. */
const ITEMS_MAX = 1_000;

/** Looks up a method by a name such as "KV/list". Returns undefined if the console does not expose it. */
export function protocolCall(name: string): DescMethodUnary | undefined {
  return byName.get(name);
}

/** Calls a method with a JSON request, and caps the request's limit if the method supports one. */
export async function callWithJson(
  desc: DescMethodUnary,
  given: JsonObject,
  reader: Reader,
): Promise<JsonObject> {
  const limit = Number(given.limit ?? 0);
  const isBounded = desc.input.field.limit === undefined || (limit > 0 && limit <= ITEMS_MAX);
  const request = messageIn(desc.input, isBounded ? given : { ...given, limit: ITEMS_MAX });
  return messageJson(desc.output, await reader.call(desc, request));
}

/** Whether a read-only console rejects a method. It permits `login`, which signing in needs. */
export function isChange(desc: DescMethodUnary): boolean {
  return desc !== auth.login && calls.get(pathOfMethod(desc))?.changes !== false;
}
