import type { LeaseId, Quorate } from "#sdk";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { hasCode } from "../../errors/has-code.ts";
import { span } from "../../output/quantity.ts";
import { interruptedBefore, untilInterrupted } from "../../signals/interruption.ts";
import { leaseId, leaseIdArgument, noSuchLease } from "./lease-id.ts";

/** Keepalives per TTL: two may fail before the lease expires. */
const KEEP_ALIVES_PER_TTL = 3;
/**
 * The maximum interval between keepalives: etcd clients can grant leases that exceed the range of a timer.
 */
const PAUSE_MS_MAX = 86_400_000;

/** `quorate lease keep-alive ID`: keeps renewing a lease until Ctrl-C or until the lease ends. */
export const leaseKeepAlive = defineCommand({
  name: "lease keep-alive",
  summary: "Keep a lease alive until Ctrl-C; exits 1 if it expires or is revoked",
  positionals: { id: leaseIdArgument },
  options: {
    once: { type: "boolean", describe: "Renew the lease once, then exit" },
  },
  examples: [["quorate lease keep-alive 42 --once", "Renew once, from a periodic script"]],
  async run(argv, context) {
    const id = leaseId(argv.id);
    let keptAlive = false;
    const interruptedBy = await untilInterrupted(context.terminal, (signal) =>
      withClient(context, { session: "none", signal }, async (client) => {
        for (;;) {
          const ttlMs = await keepAlive(client, id, signal);
          keptAlive = true;
          // A slow reader must not delay the renewals.
          void context.output.event(
            () => ({ id, ttlMs }),
            () => `renewed lease ${id} for ${span(ttlMs)}\n`,
          );
          if (argv.once) return;
          await pause(Math.min(ttlMs / KEEP_ALIVES_PER_TTL, PAUSE_MS_MAX), signal);
        }
      }),
    );
    // Ctrl-C counts as success only if the lease was renewed at least once.
    if (interruptedBy !== undefined && !keptAlive) {
      throw interruptedBefore("the lease was kept alive", interruptedBy);
    }
  },
});

async function keepAlive(client: Quorate, id: LeaseId, signal: AbortSignal): Promise<number> {
  try {
    return await client.keepLeaseAlive(id, { signal });
  } catch (error) {
    if (hasCode(error, "LEASE_NOT_FOUND")) throw noSuchLease(id);
    throw error;
  }
}

/** Resolves after `ms`; rejects when the signal is aborted. */
async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const abort = (): void => {
      clearTimeout(timer);
      reject(signal.reason);
    };
    const timer = setTimeout(() => {
      signal.removeEventListener("abort", abort);
      resolve();
    }, ms);
    signal.addEventListener("abort", abort, { once: true });
  });
}
