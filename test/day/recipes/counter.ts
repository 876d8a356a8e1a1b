import type { RecipeContext } from "../recipe-context.ts";

export async function counter({ quorate, worked }: RecipeContext): Promise<void> {
  const visit = await quorate.transact(async (tx) => {
    const next = Number((await tx.get("/visits"))?.text() ?? 0) + 1;
    tx.put("/visits", String(next));
    return next;
  });
  worked({ once: `visit ${visit}` });
}
