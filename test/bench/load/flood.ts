// Overloads a cluster from a separate process: `node flood.js SECONDS ENDPOINT,… [BACKLOG]`. Measures the
// cluster's put throughput. Then sends puts at twice that rate for SECONDS, without waiting for responses,
// and prints the capacity and then the rates of sent and served puts. A session sends no put while it has
// BACKLOG in flight. Stays connected until it is killed.

import { setTimeout as sleep } from "node:timers/promises";
import { create } from "@bufbuild/protobuf";
import { PutRequestSchema } from "#proto";
import { type LightSession, openLightSessions } from "./light-session.ts";
import { keyAt, VALUE } from "./scenario.ts";

const SESSIONS = 20;
/**
 * Number of in-flight puts per session during the capacity measurement, and the duration of that measurement.
 */
const IN_FLIGHT = 100;
const MEASURED_MS = 4_000;
/** Interval between a session's batches, and the maximum number of puts per batch. */
const BATCH_MS = 10;
const BATCH_MAX = 2_000;

const [seconds = "", endpoints = "", backlog = "Infinity"] = process.argv.slice(2);
const sessions = await openLightSessions(endpoints.split(","), SESSIONS);
const request = { case: "put", value: create(PutRequestSchema, { path: keyAt(0), value: VALUE }) } as const;
let served = 0;

async function put(session: LightSession): Promise<void> {
  if (await session.run(request)) served += 1;
}

async function measureCapacity(): Promise<number> {
  served = 0;
  const beganMs = performance.now();
  const work = async (session: LightSession): Promise<void> => {
    while (performance.now() - beganMs < MEASURED_MS) await put(session);
  };
  await Promise.all(sessions.flatMap((session) => Array.from({ length: IN_FLIGHT }, () => work(session))));
  return (served * 1_000) / (performance.now() - beganMs);
}

// The first run also warms the servers up.
const capacity = Math.max(await measureCapacity(), await measureCapacity());
process.stdout.write(`${capacity}\n`);

served = 0;
let attempted = 0;
let sent = 0;
const beganMs = performance.now();
while (performance.now() - beganMs < Number(seconds) * 1_000) {
  await sleep(BATCH_MS);
  const due = (2 * capacity * (performance.now() - beganMs)) / 1_000 - attempted;
  const batch = Math.min(BATCH_MAX, Math.ceil(due / SESSIONS));
  for (const session of sessions) {
    for (let i = 0; i < batch && session.inFlight < Number(backlog); i++, sent++) void put(session);
  }
  attempted += batch * SESSIONS;
}
process.stdout.write(`${sent / Number(seconds)} ${served / Number(seconds)}\n`);
