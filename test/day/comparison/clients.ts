// The clients of one role, on the SDK of any release: node clients.ts SETTINGS_JSON. SIGUSR2 starts a burst.
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import type { Quorate } from "#sdk";
import { sdkOf } from "../../promises/checkout.ts";
import { CLIENTS, type ClientReport, type ClientSettings, MARKER, PREFIX } from "./workload.ts";

/** Calls follow a timer, so that a faster release does not do more work. */
const CALL_INTERVAL_MS = 1_000;
/** Concurrent callers of each client in a burst. Their values overflow the paused watcher's HTTP/2 window. */
const BURST_CALLERS = 250;
const VALUE = "x".repeat(1_024);
/** Allows for a busy machine. */
const CONNECT_MAX_MS = 60_000;

process.once("disconnect", () => process.exit(1));
const { role, checkout, endpoints, ca, token, ttlMs }: ClientSettings = JSON.parse(process.argv[2] ?? "");
const { connect } = await sdkOf(checkout);
const report = (message: ClientReport): void => void process.send?.(message);
const failed = (error: unknown): void => report({ kind: "failed calls", reason: String(error) });
const count = (call: Promise<unknown>): void =>
  void call.then(() => report({ kind: "successful calls" }), failed);

async function watch(client: Quorate): Promise<void> {
  const recursive = role === "paused";
  for await (const { path, revision } of client.watch(recursive ? PREFIX : MARKER, {
    recursive,
    initial: true,
  })) {
    if (path === MARKER) report({ kind: "marker", revision });
  }
}

async function hold(client: Quorate, path: string): Promise<void> {
  const { signal } = await client.lock(path);
  if (!signal.aborted) await once(signal, "abort");
  report({ kind: "lost locks", reason: String(signal.reason) });
}

async function keepHolding(client: Quorate, path: string): Promise<void> {
  for (;;) {
    await hold(client, path).catch(failed);
    await pause(CALL_INTERVAL_MS);
  }
}

function work(client: Quorate, index: number): void {
  // Two clients share a lock: one holds it and the other waits.
  void keepHolding(client, `${PREFIX}/locks/${role}-${Math.floor(index / 2)}`);
  const key = `${PREFIX}/${role}-${index}`;
  let calls = 0;
  setInterval(() => count(calls++ % 2 === 0 ? client.put(key, "") : client.get(key)), CALL_INTERVAL_MS);
  process.on("SIGUSR2", () => {
    for (let caller = 0; caller < BURST_CALLERS; caller++) count(client.put(`${key}-${caller}`, VALUE));
  });
}

for (let index = 0; index < CLIENTS[role]; index++) {
  const client = await connect(endpoints, {
    tls: { ca: Buffer.from(ca) },
    token,
    // Otherwise the client would bypass nginx, and dial the addresses that the nodes advertise.
    followLeader: false,
    sessionTtlMs: ttlMs,
    connectTimeoutMs: CONNECT_MAX_MS,
  }).catch(failed);
  if (!client) continue;
  watch(client).catch(failed);
  if (role === "workers" || role === "distant") work(client, index);
}
