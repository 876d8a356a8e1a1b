import * as v from "valibot";
import { onceAborted } from "../aborted.ts";
import type { RecipeContext } from "../recipe-context.ts";

const schemas = { limits: v.optional(v.object({ requests: v.number() }), { requests: 100 }) };

export async function publish({ quorate, worked }: RecipeContext): Promise<void> {
  await using config = await quorate.config("/config/shop", schemas);
  await config.publish({ limits: { requests: config.documents.limits.requests + 1 } });
  worked();
}

export async function configuration({ quorate, signal, worked }: RecipeContext): Promise<void> {
  await using config = await quorate.config("/config/shop", schemas);
  config.onChange(() => worked());
  await onceAborted(signal, config.signal);
}
