import type { RecipeContext } from "../recipe-context.ts";

export async function semaphore({ quorate, name, worked }: RecipeContext): Promise<void> {
  await using permit = await quorate.semaphore("/semaphores/db", 1);
  const user = Number((await quorate.get("/db/users"))?.text() ?? 0) + 1;
  await quorate.put("/db/users", String(user), { fence: permit });
  await quorate.put("/db/last-user", name, { fence: permit });
  worked({ once: `user ${user}` });
}
