import { setTimeout as pause } from "node:timers/promises";
import { PACE_MS, type RecipeContext } from "../recipe-context.ts";

export async function election({ quorate, name, signal, worked }: RecipeContext): Promise<void> {
  await quorate.runWhileLeading(
    "/leader/report",
    name,
    async (signal, leadership) => {
      while (!signal.aborted) {
        const pages = Number((await quorate.get("/reports/pages"))?.text() ?? 0) + 1;
        await quorate.put("/reports/pages", String(pages), { fence: leadership });
        worked({ part: "anybody", once: `page ${pages}` });
        await pause(PACE_MS, undefined, { signal });
      }
    },
    { signal },
  );
}
