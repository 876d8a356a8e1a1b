import { compare, op } from "#sdk";
import { EXPIRING_SUFFIX } from "../invariants/expiring-keys.ts";
import { type ClientContext, sessionRunner } from "./client.ts";
import { sendKeepalive } from "./shared-keepalives.ts";

/** Below a path that the `watches` workload watches. */
const FOLDER = "/s/expiring";
/** Keys that all clients overwrite and delete, usually before they expire. */
const contested = ["a", "b", "c"].map((name) => `${FOLDER}/${name}`);
/** The longer ones outlast a leader of a run whose leaders rotate. */
const ttlsMs = [1_000, 2_000, 4_000, 8_000];

/** Puts keys with a TTL, alone and in transactions, and then overwrites, deletes, renews or leaves them. */
export async function runExpiringKeys(context: ClientContext): Promise<void> {
  const { random, thinkMs, stopping, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(thinkMs));
    if (stopping()) return;
    const step = random.pick([overwrite, overwrite, makePermanent, remove, transact, leave, share, renew]);
    await step(context).catch((error: unknown) => context.recorder.failed("put with a TTL", error));
  }
}

function expiringValue({ recorder }: ClientContext): string {
  return recorder.freshValue() + EXPIRING_SUFFIX;
}

async function overwrite(context: ClientContext): Promise<unknown> {
  const { quorate, random } = context;
  return await quorate.put(random.pick(contested), expiringValue(context), { ttlMs: random.pick(ttlsMs) });
}

async function makePermanent({ quorate, recorder, random }: ClientContext): Promise<void> {
  await quorate.put(random.pick(contested), recorder.freshValue());
}

async function remove({ quorate, random }: ClientContext): Promise<void> {
  await quorate.delete(random.pick(contested));
}

/** Each branch puts a key with a TTL, and may end the lease of another. */
async function transact(context: ClientContext): Promise<void> {
  const { quorate, random } = context;
  const [first = "", second = ""] = random.shuffled(contested);
  const put = (path: string) => op.put(path, expiringValue(context), { ttlMs: random.pick(ttlsMs) });
  await quorate.txn({
    compares: [compare.version(first).equals(0)],
    then: [put(first), put(second)],
    otherwise: [op.delete(first), put(second)],
  });
}

/** Puts a key that nobody else changes, and returns its lease and TTL. */
async function leave(context: ClientContext): Promise<{ readonly lease: number; readonly ttlMs: number }> {
  const { quorate, random } = context;
  const ttlMs = random.pick(ttlsMs);
  const { lease } = await quorate.put(`${FOLDER}/left`, expiringValue(context), { ttlMs, sequential: true });
  if (lease === undefined) throw new Error("a put with a TTL returned no lease");
  return { lease, ttlMs };
}

/** Attaches a second key to the lease of a put. That lease must outlast the loss of this key. */
async function share(context: ClientContext): Promise<void> {
  const { quorate, recorder, random } = context;
  const { lease } = await leave(context);
  await quorate.put(random.pick(contested), recorder.freshValue(), { lease });
}

/** Renews the lease of a put once, at any time until it expires. */
async function renew(context: ClientContext): Promise<void> {
  const { recorder, random, sleep, stopping } = context;
  const { lease, ttlMs } = await leave(context);
  await sleep(random.between(0, Math.min(ttlMs, 2_000)));
  const runner = sessionRunner();
  if (runner === undefined || stopping()) return;
  const sentMs = recorder.trueMs;
  const [renewedMs = 0] = await sendKeepalive(runner, [lease], ttlMs);
  if (renewedMs > 0) recorder.tell({ kind: "ttlRenewed", lease, sentMs });
}
