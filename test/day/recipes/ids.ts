import { setTimeout as pause } from "node:timers/promises";
import { PACE_MS, type RecipeContext } from "../recipe-context.ts";

export async function ids({ quorate, worked }: RecipeContext): Promise<void> {
  const orders = quorate.ids("/ids/orders", { block: 5 });
  for (let i = 0; i < 5; i += 1) {
    worked({ once: `id ${await orders.next()}` });
    await pause(PACE_MS);
  }
}
