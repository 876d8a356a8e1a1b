import type { RecipeContext } from "../recipe-context.ts";

export async function cron({ quorate, signal, worked }: RecipeContext): Promise<void> {
  await quorate.everyCron(
    "/jobs/report",
    "* * * * * *",
    async (_, run) => {
      await quorate.put("/reports/last", run.at.toISOString(), { fence: run });
      worked({ part: "anybody", once: run.at.toISOString() });
    },
    { signal },
  );
}
