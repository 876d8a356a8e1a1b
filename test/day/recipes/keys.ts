import type { RecipeContext } from "../recipe-context.ts";

export async function keys({ quorate, name, worked }: RecipeContext): Promise<void> {
  const written = new Date().toISOString();
  await quorate.put(`/app/${name}`, written);
  const read = (await quorate.get(`/app/${name}`))?.text();
  if (read !== written) throw new Error(`/app/${name} is ${read}, not ${written}`);
  worked();
}
