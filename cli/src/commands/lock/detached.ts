import { readContenders } from "#common/recipes/lock-contenders";
import type { DetachedLock, Quorate } from "#sdk";
import { withClient } from "../../client/client.ts";
import type { CommandContext } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { listenForInterruption } from "../../signals/interruption.ts";
import { acquire, type Queueing } from "./hold.ts";
import type { HoldTimes } from "./hold-options.ts";
import { ownerNote } from "./owner-note.ts";

/** Acquires a lock that outlives this process, and prints its token or, as JSON, the SDK's handle. */
export async function acquireDetached(key: string, times: HoldTimes, context: CommandContext): Promise<void> {
  const { sessionTtlMs: ttlMs, waitMs } = times;
  await withClient(context, { session: "lasting" }, async (client) => {
    const take = async (_: Quorate, queueing: Queueing) => {
      const options = { ...queueing, value: ownerNote(), timeoutMs: Number.POSITIVE_INFINITY };
      const lock = await client.lockDetached(key, ttlMs, options);
      return { lock, giveUp: () => client.releaseLock(lock) };
    };
    const interruption = listenForInterruption();
    try {
      const request = { noun: "lock", waitMs, acquire: take };
      const { lock } = await acquire(client, request, interruption, context.options.timeoutMs);
      context.output.document({ ...lock }, () => `${lock.token}\n`);
    } finally {
      interruption.stop();
    }
  });
}

/** Restarts the TTL of the detached lock that is held with `token`. */
export async function renewDetached(key: string, token: number, context: CommandContext): Promise<void> {
  const lost = new CommandFailure(
    exitCode.ownershipLost,
    `${key}: the lock is not held under token ${token}: it expired or was released`,
  );
  await withClient(context, { session: "none" }, async (client) => {
    const { contenders } = await readContenders(client, key, { keysOnly: true });
    const holder = contenders.find((each) => each.token === token);
    const lease = holder?.state === "holds" ? await client.leaseStatus(holder.entry.lease) : undefined;
    if (lease === undefined) throw lost;
    if (lease.session || holder?.etcdLease !== undefined) {
      throw new CommandFailure(exitCode.usage, `${key}: the lock is not detached: its holder renews it`);
    }
    const lock: DetachedLock = { key, token, lease: lease.id };
    const ttlMs = await client.renewLock(lock).catch((error: unknown) => {
      throw hasCode(error, "FENCED") ? lost : error;
    });
    context.output.document({ ...lock, ttlMs }, () => "");
  });
}
