import type { RecipeContext } from "../recipe-context.ts";

export async function lock({ quorate, worked }: RecipeContext): Promise<void> {
  await using lock = await quorate.lock("/locks/orders");
  const order = Number((await quorate.get("/orders/last"))?.text() ?? 0) + 1;
  await quorate.put("/orders/last", String(order), { fence: lock });
  worked({ once: `order ${order}` });
}
