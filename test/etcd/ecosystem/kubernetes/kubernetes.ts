import { type Checks, must } from "../checks.ts";
import { LeaderKills } from "../leader-kills.ts";
import type { Store } from "../store.ts";
import { checkBehaviours } from "./behaviours.ts";
import { ControlPlane } from "./control-plane.ts";
import { Journal } from "./journal.ts";

/**
 * Checks that a Kubernetes control plane works on the store, even while the store's leader is killed every 30
 * seconds.
 */
export async function tryKubernetes(store: Store, checks: Checks, minutes: number): Promise<void> {
  await using plane = await ControlPlane.start(store);
  const { api, ends } = plane;
  await checkBehaviours(api, checks, "calm");

  console.log("       From now on the leader of the store is killed every 30 seconds.");
  const endsBefore = ends.length;
  const untilMs = performance.now() + minutes * 60_000;
  const journal = await Journal.begin(api);
  let killed = 0;
  {
    await using kills = new LeaderKills(store);
    for (let round = 1; round === 1 || performance.now() < untilMs; round += 1)
      await checkBehaviours(api, checks, `killed-${round}`);
    killed = kills.count;
  }
  await checks.that(`nothing was lost by ${killed} kills`, async () => `${await journal.end()} objects`);
  await checks.that("the API server ran all the time", () => {
    must(plane.isServing, "it ended");
    return undefined;
  });
  const lost = ends.slice(endsBefore);
  console.log(`       Controllers and schedulers that had to be started again: ${lost.length}`);
  for (const last of lost) console.log(`       ${last}`);
}
