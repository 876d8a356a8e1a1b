import { setTimeout as pause } from "node:timers/promises";
import { onceAborted } from "../aborted.ts";
import { PACE_MS, PARTITIONS, type RecipeContext } from "../recipe-context.ts";

export async function partitions({ quorate, signal, worked }: RecipeContext): Promise<void> {
  await using worker = await quorate.partitions("/work/orders", PARTITIONS, async (signal, partition) => {
    const key = `/work/done/${partition.id}`;
    while (!signal.aborted) {
      const done = Number((await quorate.get(key))?.text() ?? 0) + 1;
      await quorate.put(key, String(done), { fence: partition });
      worked({ part: `partition ${partition.id}`, once: `${key} ${done}` });
      await pause(PACE_MS);
    }
  });
  await onceAborted(signal, worker.signal);
}
