import type { Store, Write } from "../apis/store.ts";
import { noted } from "./situation.ts";
import type { Workload } from "./workload.ts";
import { noSuchFunction, storeClients } from "./workload-client.ts";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/lease/";

/**
 * Time to live of each lease, in milliseconds: some end during a fault, and others are renewed through it.
 */
const TTL_MS = 3_000;
/** The fraction of reads that renew the lease first. */
const RENEWAL_SHARE = 0.25;
/** Probability of a write while the previous value still exists. The new value gets its own lease. */
const WRITE_SHARE = 0.1;
/** Probability, at each operation, that a client from then on only reads until the lease may have ended. */
const LAPSE_SHARE = 0.1;

const LATE = "shortly before the lease may end";

/** The lease of a client's last write. */
interface Living {
  readonly id: bigint;
  /** The ID of a second lease, which is renewed concurrently with `id`. */
  readonly beside: bigint;
  /**
   * The lease's earliest expiry on this process's clock. The cluster starts the TTL only after the request
   * was sent.
   */
  readonly untilMs: number;
}

const leases = new WeakMap<Store, Map<string, Living>>();

/**
 * Each client writes its own keys under `/jepsen/lease`, attached to leases that it renews occasionally. The
 * keys are checked as registers: a key must not disappear before its current lease can have expired, even if
 * the leader changes or a previous lease of the key ends. Reads after the earliest possible expiry are
 * ignored.
 */
export const leaseWorkload: Workload = {
  name: "lease",
  functions: ["write", "read"],
  // Clients reconnect, write, and then read for a whole TTL.
  calmMs: 2.5 * TTL_MS,
  situations: () => [noted(LATE, "reads in the last third of a lease", "no key deleted early")],
  ...storeClients(["read"], async (store, invoke, limits) => {
    const { f, key = "", value } = invoke;
    const mine = leases.getOrInsertComputed(store, () => new Map<string, Living>());
    const path = PREFIX + key;
    const untilMs = performance.now() + TTL_MS;
    switch (f) {
      case "write": {
        mine.delete(key);
        const beside = await store.grantLease(TTL_MS, limits);
        const id = await store.grantLease(TTL_MS, limits);
        const put = (at: string, text: string): Write => ({ kind: "put", path: at, text, lease: id });
        // Attach several keys to the lease, out of path order.
        await store.txn([], [put(`${path}/b`, ""), put(`${path}/a`, ""), put(path, String(value))], limits);
        mine.set(key, { id, beside, untilMs });
        return { type: "ok", value };
      }
      case "read": {
        let living = mine.get(key);
        if (living === undefined)
          return { type: "fail", error: "nothing is known of its lease", expected: true };
        if (invoke.renews) {
          // If a renewal reports the lease as expired, the following read detects whether it expired too
          // early.
          const renewals = [living.beside, living.id].map((id) => store.renewLease(id, limits));
          const isRenewed = (await Promise.allSettled(renewals)).at(-1)?.status === "fulfilled";
          if (isRenewed) living = { ...living, untilMs };
        }
        mine.set(key, living);
        const entry = await store.get(path, limits);
        const leftMs = living.untilMs - performance.now();
        if (leftMs <= 0) return { type: "fail", error: "its lease may have ended", expected: true };
        return { type: "ok", value: entry?.text ?? null, ...(leftMs < TTL_MS / 3 && { note: LATE }) };
      }
      default:
        throw noSuchFunction("lease", invoke);
    }
  }),
  generator: (worker, keys, random) => {
    let written = 0;
    let key: string | undefined;
    let lapses = false;
    return {
      next: () => {
        lapses = key !== undefined && (lapses || random.chance(LAPSE_SHARE));
        if (key !== undefined && (lapses || !random.chance(WRITE_SHARE)))
          return { f: "read", key, value: null, renews: !lapses && random.chance(RENEWAL_SHARE) };
        const value = `${worker}.${++written}`;
        return { f: "write", key: key ?? `${random.pick(keys)}-${value}`, value };
      },
      completed: (invoke, { type }) => {
        // A write with an unknown outcome may still take effect, with its own lease: that key is not used
        // again.
        key = type === "ok" ? invoke.key : undefined;
      },
    };
  },
  finalGenerator: () => [],
  model: { name: "register" },
};
