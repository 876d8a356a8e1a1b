import { create, type JsonObject } from "@bufbuild/protobuf";
import { QuotaSchema } from "#proto";
import type { Operations } from "../../operations/operations.ts";
import { toQuota } from "../native/space-service.ts";
import { messageJson } from "./console-client.ts";

/** The quotas of the subtrees that a user may list. `ListQuotas` needs that permission for the whole store. */
export async function readableQuotas(user: string, state: Operations["state"]): Promise<JsonObject> {
  const all = await state.afterApply((view) => view.quotas());
  const readable = all.filter(
    ({ key }) => state.auth.checkScope(user, "list", { key, recursive: true }) === undefined,
  );
  return { quotas: readable.map((quota) => messageJson(QuotaSchema, create(QuotaSchema, toQuota(quota)))) };
}
