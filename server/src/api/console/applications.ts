import { create, type JsonObject } from "@bufbuild/protobuf";
import { parseObject } from "#common/json";
import { ClusterService, InspectRequestSchema } from "#proto";
import type { MemberQuery } from "../native/cluster/member-query.ts";
import type { Reader } from "./console-client.ts";
import { textIn } from "./json-request.ts";

/**
 * Returns the applications that made the latest changes of a key or subtree, by revision, as far as the members'
 * audit logs tell. The caller has checked that the user is an administrator.
 */
export async function applications(
  { path, recursive }: JsonObject,
  reader: Reader,
  query: MemberQuery,
): Promise<JsonObject> {
  const { members } = await reader.call(ClusterService.method.members, {});
  const search = { path: textIn(path, "path"), recursive: recursive === true };
  const request = create(InspectRequestSchema, { search });
  const responses = await Promise.all(members.map((member) => query(member, request)));
  const records = responses.flatMap((each) => ("problem" in each ? [] : (each.found?.records ?? [])));
  return Object.fromEntries(
    records
      .map(parseObject)
      .flatMap(({ revision, application, certain }) =>
        certain === true && typeof application === "string" ? [[String(revision), application]] : [],
      ),
  );
}
