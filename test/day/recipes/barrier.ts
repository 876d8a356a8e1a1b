import { PROGRAMS, type RecipeContext } from "../recipe-context.ts";

export async function barrier({ quorate, name, signal, worked }: RecipeContext): Promise<void> {
  await using round = await quorate.barrier("/barriers/migration", PROGRAMS, { signal });
  worked({ once: `round ${round.round} of ${name}` });
  await round.leave();
}
