import { setTimeout as pause } from "node:timers/promises";
import { PACE_MS, type RecipeContext } from "../recipe-context.ts";

/** Reads the keys written by the `keys` recipe through a cache. */
export async function cache({ quorate, name, signal, worked }: RecipeContext): Promise<void> {
  await using apps = await quorate.cache("/app");
  let before = apps.get(`/app/${name}`)?.version ?? 0;
  while (!signal.aborted) {
    const version = apps.get(`/app/${name}`)?.version ?? 0;
    if (version < before) throw new Error(`/app/${name} went from version ${before} back to ${version}`);
    if (version > before) worked();
    before = version;
    await pause(PACE_MS);
  }
}
