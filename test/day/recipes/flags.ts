import { setTimeout as pause } from "node:timers/promises";
import { OpenFeature } from "@openfeature/server-sdk";
import { flagSchemas, QuorateProvider } from "#sdk/openfeature";
import { PACE_MS, type RecipeContext } from "../recipe-context.ts";

const variants = { old: "/cart", new: "/checkout" };

export async function toggleFlag({ quorate, worked }: RecipeContext): Promise<void> {
  await using config = await quorate.config("/flags/shop", flagSchemas);
  const before = config.documents.flags.flags.checkout?.defaultVariant;
  const checkout = { state: "ENABLED", variants, defaultVariant: before === "old" ? "new" : "old" } as const;
  await config.publish({ flags: { flags: { checkout } } });
  worked();
}

export async function flags({ quorate, signal, worked }: RecipeContext): Promise<void> {
  await OpenFeature.setProviderAndWait(new QuorateProvider(quorate, "/flags/shop"));
  const client = OpenFeature.getClient();
  let before = "";
  while (!signal.aborted) {
    const page = await client.getStringValue("checkout", "");
    if (page !== before) worked();
    before = page;
    await pause(PACE_MS);
  }
  await OpenFeature.close();
}
