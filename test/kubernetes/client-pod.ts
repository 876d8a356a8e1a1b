// The program of a client pod. It holds a lock, writes numbered keys, and prints a `ClientStatus` after each
// write.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "#sdk";

/** One line of the pod's output. */
export interface ClientStatus {
  /** All keys with a lower number have been acknowledged. */
  readonly acknowledged: number;
  /** The fencing token of the last write. It changes if the lock was lost. */
  readonly token: string;
}

const WRITE_EVERY_MS = 250;
const { NAMESPACE, QUORATE_TOKEN } = process.env;
const pem = (name: string): string => readFileSync(`/tls/${name}`, "utf8");
let acknowledged = 0;

async function writeUnderLock(): Promise<never> {
  const security =
    QUORATE_TOKEN === undefined
      ? {}
      : {
          token: QUORATE_TOKEN.trim(),
          tls: { ca: pem("ca.crt"), cert: pem("tls.crt"), key: pem("tls.key") },
        };
  await using quorate = await connect("quorate:7400", security);
  await using lock = await quorate.lock("/lock");
  for (;;) {
    try {
      await quorate.put(`/writes/${NAMESPACE}.${acknowledged}`, "written", { fence: lock });
      acknowledged += 1;
      console.log(JSON.stringify({ acknowledged, token: String(lock.token) } satisfies ClientStatus));
    } catch (error) {
      report(error);
    }
    await sleep(WRITE_EVERY_MS, undefined, { signal: lock.signal });
  }
}

function report(error: unknown): void {
  console.log(new Date().toISOString(), String(error));
}

for (;;) {
  await writeUnderLock().catch(report);
  await sleep(WRITE_EVERY_MS);
}
