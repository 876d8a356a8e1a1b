import { Closed } from "#sdk";
import { currentWorld } from "../world/world.ts";
import { onAbort } from "./abort-signal.ts";
import { type ClientContext, sessionRunner } from "./client.ts";
import { SharedKeepalives } from "./shared-keepalives.ts";

/**
 * Probability of renewing several leases in one batched keepalive, instead of letting the SDK renew a single
 * lease.
 */
const SHARED_CHANCE = 0.3;
/**
 * Chance that a key is detached from its lease and reattached, which moves it to the end of the lease's keys.
 */
const LEAVES_CHANCE = 0.3;

/** Grants leases with attached keys, renews them for a while, and then revokes them or lets them expire. */
export async function runLeases(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  for (let round = 0; !stopping(); round++) {
    await sleep(random.exponential(thinkMs * 2));
    if (stopping()) return;
    const runner = random.chance(SHARED_CHANCE) ? sessionRunner() : undefined;
    if (runner !== undefined) {
      await new SharedKeepalives(context, runner).run();
      continue;
    }
    const sentMs = currentWorld().nowMs;
    try {
      const lease = await quorate.lease(random.pick([1_000, 2_000, 4_000]));
      recorder.tell({ kind: "leaseGranted", lease: lease.id, ttlMs: lease.ttlMs, sentMs });
      onAbort(lease.signal, () => {
        recorder.tell({ kind: "leaseLost", lease: lease.id });
        // After this signal the client stops renewing the lease, even if it still exists.
        recorder.tell({ kind: "leaseLetGo", lease: lease.id });
      });
      // Attach the keys in random order, to check that all nodes delete them in the same order when the lease
      // ends.
      const keys = random.shuffled(["a", "b", "c"]).map((key) => `/k/${recorder.client}-${round}-${key}`);
      const [first = "", ...others] = keys.slice(0, random.integer(1, 3));
      for (const key of [first, ...others]) await quorate.put(key, "leased", { lease });
      if (random.chance(LEAVES_CHANCE)) {
        await quorate.put(first, "left");
        await quorate.put(first, "back", { lease });
      }
      await sleep(random.exponential(1_000));
      if (random.chance(0.5)) {
        await lease.revoke();
        recorder.tell({ kind: "leaseRevoked", lease: lease.id });
      } else {
        lease.end(new Closed("the lease was let go"));
        recorder.tell({ kind: "leaseLetGo", lease: lease.id });
      }
    } catch (error) {
      recorder.failed("lease", error);
    }
  }
}
