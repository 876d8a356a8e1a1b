import { parentPort, workerData } from "node:worker_threads";
import { Connections } from "../../connection/connections.ts";
import { channelSecurity } from "../../endpoints/channel-security.ts";
import { EndpointPool } from "../../endpoints/endpoint-pool.ts";
import { HistoryBinding } from "../../endpoints/history-binding.ts";
import { TlsSource } from "../../endpoints/tls-source.ts";
import { resolveOptions } from "../../options/options.ts";
import { KeepAlives } from "../keep-alives.ts";
import { hedgeDelayMsOf } from "../lease-keeper.ts";
import type { ClockReading, LeaseThreadData, LeaseThreadMessage, LeaseThreadUpdate } from "./lease-thread.ts";
import { SharedLease } from "./shared-lease.ts";

// The worker entry point of `LeaseThread`.

/** How often per TTL the thread checks the lease. */
const POLLS_PER_TTL = 12;
/**
 * The number of clock readings that the thread requests at startup. It takes several, since any one may be
 * delayed.
 */
const CLOCK_READINGS = 4;

const data = workerData as LeaseThreadData;
const { leaseId, secret, ttlMs, busyForMs } = data;
let { token } = data;
let tls = data.tls || {};

const lease = new SharedLease(data);
const tokens = token === undefined ? undefined : { token: () => token ?? "" };
const security = channelSecurity(data.tls && new TlsSource(() => tls), tokens);
const history = new HistoryBinding(data.history);
const pool = new EndpointPool(data.given, Math.random, data.learnsEndpoints, history, security);
pool.learnMembers(data.members);
const keepAlives = new KeepAlives(new Connections(pool), resolveOptions({}).backoff, secret);
let renewing = false;
/**
 * The first keepalive must dial and compile code, so it is much slower than later ones. Send it early rather
 * than with less than half a TTL left.
 */
let isFirst = true;

function poll(): void {
  const nowMs = performance.now();
  const isBusy = lease.validUntilMs - nowMs < ttlMs / 2;
  if (!(isBusy || isFirst) || renewing || nowMs - lease.responsiveAtMs > busyForMs) return;
  renewing = true;
  isFirst = false;
  keepAlives
    .renew(leaseId, {
      timeoutMs: ttlMs,
      hedgeDelayMs: hedgeDelayMsOf(ttlMs),
      validUntilMs: lease.validUntilMs,
    })
    .then(
      (renewal) => {
        // A late response must not hide that the lease may have expired in the meantime.
        const isStillValid = performance.now() < lease.validUntilMs;
        if (isStillValid && renewal.ttlMs > 0) lease.extend(renewal.sentAtMs + renewal.ttlMs);
      },
      // Ignore the error: the next poll retries.
      () => undefined,
    )
    .finally(() => {
      renewing = false;
    });
}

function send(message: LeaseThreadMessage): void {
  parentPort?.postMessage(message);
}

let readings = 0;
parentPort?.on("message", (message: ClockReading | (ClockReading & LeaseThreadUpdate)) => {
  lease.synchronize(message.clockMs);
  if ("members" in message) {
    token = message.token ?? token;
    tls = message.tls || tls;
    pool.learnMembers(message.members);
  } else if (++readings < CLOCK_READINGS) {
    send("clock");
  } else {
    poll();
    send("ready");
  }
});
setInterval(poll, ttlMs / POLLS_PER_TTL);
send("clock");
