import { setTimeout as sleep } from "node:timers/promises";
import { span } from "@quorate/common/format";
import type { Quorate } from "@quorate/sdk";

/** The fraction of the TTL within which a command must be dead. The rest allows for clock drift and kill. */
const TTL_SHARE = 0.9;

/** Keepalives sent within one silence limit, so that a lost one does not stop the command. */
const KEEPALIVES = 6;

/** How long the cluster may be silent before a command must get SIGTERM, to be dead within the TTL. */
export function silenceLimitMs(ttlMs: number, killGraceMs: number): number {
  return TTL_SHARE * ttlMs - killGraceMs;
}

/**
 * Renews the client's session until `stop` is aborted. Resolves after the first renewal, with a signal that
 * is aborted `limitMs` after the last acknowledged renewal was sent. The session cannot expire until a TTL
 * after that renewal.
 */
export async function watchSilence(
  client: Pick<Quorate, "sessionId" | "keepLeaseAlive">,
  limitMs: number,
  stop: AbortSignal,
): Promise<AbortSignal> {
  const { sessionId } = client;
  const silence = new AbortController();
  const over = AbortSignal.any([stop, silence.signal]);
  let timer: NodeJS.Timeout | undefined;
  const restart = (sinceMs: number): void => {
    clearTimeout(timer);
    const reason = new Error(`--stop-early: the cluster has not responded for ${span(limitMs)}`);
    timer = setTimeout(() => silence.abort(reason), sinceMs + limitMs - performance.now()).unref();
  };
  const renew = async (): Promise<boolean> => {
    const sentMs = performance.now();
    const options = { signal: over, timeoutMs: limitMs };
    const isRenewed = await client.keepLeaseAlive(sessionId, options).then(Boolean, () => false);
    if (isRenewed) restart(sentMs);
    return isRenewed;
  };
  const keepRenewing = async (): Promise<void> => {
    while (await sleep(limitMs / KEEPALIVES, true, { signal: over }).catch(() => false)) await renew();
  };
  if (await renew()) void keepRenewing();
  else silence.abort(new Error("--stop-early: the cluster did not confirm the session"));
  return silence.signal;
}
