import { Fenced, type Ownership, type Quorate } from "#sdk";
import type { Odds } from "../apis/interruptions.ts";
import type { Limits } from "../apis/limits.ts";
import type { ModelChoice } from "../checks/model-choice.ts";
import { callsOf, noted } from "./situation.ts";
import type { EtcdPerform, Situation, Workload } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** How often an owner writes before releasing, on average. */
const WRITES_PER_HOLD = 4;

/**
 * The fraction of an owner's operations, excluding the release, that check whether its lease is still alive.
 */
const CONFIRM_SHARE = 0.4;

/** The fraction of an owner's writes that use its previous token for the key. */
const STALE_SHARE = 0.3;
/** The note of such a write. */
export const STALE = "stale token";

/**
 * Acquisitions are interrupted often, after widely varying delays. On both fast and slow machines, some are
 * then interrupted while writing their queue entry and others while waiting.
 */
export const ACQUIRE_ODDS: Odds = { share: 0.6, withinMs: [50, 300, 1_000] };

/** Returns the key paths for one object of an ownership workload. Both APIs use the same paths. */
export function ownershipPaths(name: string, key: string) {
  return {
    queue: `/jepsen/${name}/of/${key}`,
    guarded: `/jepsen/${name}/protected/${key}`,
    confirmed: `/jepsen/${name}/confirmed/${key}`,
  };
}

/** The ownership of a key by a client. */
export interface Owned {
  readonly token: number;
  /** Aborted when the SDK reports the ownership as lost. Needed for `confirm`. */
  readonly lost?: AbortSignal;
  readonly release: () => Promise<void>;
}

/** The limits of an acquisition, and the listener for the start of its wait. */
export type AcquireLimits = Limits & { readonly onWait: () => void };

/** An SDK recipe that grants ownership of a key, such as a lock or an election. */
export interface Recipe {
  readonly name: string;
  /**
   * Waits until the client owns the key. Rejects with the SDK's error when that takes longer than the
   * timeout. Calls `onWait` once the cluster has queued it behind another client.
   */
  readonly acquire: (quorate: Quorate, key: string, options: AcquireLimits) => Promise<Owned>;
  /**
   * The etcd API client. If set, additional checks run through both APIs: acquisitions are interrupted and
   * retried, and owners confirm their leases.
   */
  readonly etcdClient?: EtcdPerform;
  /** Builds the fence for the owner's writes from its token. By default the fence names the key itself. */
  readonly fenceOf?: (key: string, token: number) => Ownership;
  /** The model used to check the history. Defaults to the lock model. */
  readonly model?: ModelChoice;
  /** How many clients may own a key at once; default 1. */
  readonly holdersMax?: number;
}

/** Counts the acquisitions that began while other clients owned all of the key. */
function contention(holdersMax: number): Situation {
  const holders = new Map<string, number>();
  const add = (key: string, count: number) => holders.set(key, (holders.get(key) ?? 0) + count);
  return {
    name: "contended acquisitions",
    promise: "never too many writers",
    observe: ({ f, key = "" }) => {
      if (f === "release") add(key, -1);
      const isTaken = (holders.get(key) ?? 0) >= holdersMax;
      return ({ type }) => {
        if (f !== "acquire" || type !== "ok") return false;
        add(key, 1);
        return isTaken;
      };
    },
  };
}

/**
 * Creates a workload in which clients acquire keys under `/jepsen/<name>/of` and make fenced writes. A client
 * can be paused and keep writing after it has lost a key, so only the cluster's guarantees are checked:
 * tokens increase with each new owner, and a fenced write is accepted only while its token's holder owns the
 * key.
 *
 * A rejected write proves nothing, since the lease may have expired. `confirm` is an unfenced write attached
 * to the owner's lease: if it succeeds, the lease is alive, so the client must still own the key.
 */
export function ownershipWorkload({
  name,
  acquire,
  etcdClient,
  fenceOf = (key, token) => ({ key, token }),
  model = { name: "lock" },
  holdersMax = 1,
}: Recipe): Workload {
  /** Each client's current ownerships, by key. Entries are garbage-collected with the client. */
  const owned = new WeakMap<Quorate, Map<string, Owned>>();
  const confirms = etcdClient !== undefined;
  return {
    name,
    functions: ["acquire", "write", "release", ...(confirms ? ["confirm"] : [])],
    situations: () => [
      callsOf("acquire", "tokens", "all increasing"),
      contention(holdersMax),
      noted(STALE, "stale tokens", "all rejected"),
      ...(confirms ? [callsOf("confirm", "owners with a live lease", "none replaced")] : []),
    ],
    etcdClient,
    client: clientOf([], async (quorate, invoke, { timeoutMs, interruptions }, onWait) => {
      const { f, key = "" } = invoke;
      const paths = ownershipPaths(name, key);
      const mine = owned.getOrInsertComputed(quorate, () => new Map<string, Owned>());
      if (f === "acquire") {
        const attempt = (limits: Limits): Promise<Owned> =>
          acquire(quorate, paths.queue, { ...limits, onWait });
        const got = await (confirms
          ? interruptions.retry(ACQUIRE_ODDS, { timeoutMs }, attempt)
          : attempt({ timeoutMs }));
        mine.set(key, got);
        return { type: "ok", value: got.token };
      }
      const { value } = invoke;
      switch (f) {
        case "write": {
          const stale = Number(value) < (mine.get(key)?.token ?? 0) && { note: STALE };
          try {
            const fence = fenceOf(paths.queue, Number(value));
            await quorate.put(paths.guarded, String(value), { fence, timeoutMs });
            return { type: "ok", value, ...stale };
          } catch (error) {
            if (!(error instanceof Fenced)) throw error;
            return { type: "ok", value, result: false, ...stale };
          }
        }
        case "confirm": {
          await quorate.put(paths.confirmed, "", { lease: "session", timeoutMs });
          // The SDK reports an ownership as lost when it cannot tell whether its session is alive.
          const lost = mine.get(key)?.lost;
          if (lost === undefined)
            return { type: "fail", error: "it was lost with its session", expected: true };
          return lost.aborted
            ? { type: "fail", error: `reported as lost: ${lost.reason}` }
            : { type: "ok", value };
        }
        case "release": {
          const present = mine.get(key);
          // The session that acquired the key has ended, and the worker now has a new client.
          if (present === undefined)
            return { type: "fail", error: "it was lost with its session", expected: true };
          mine.delete(key);
          await present.release();
          // The servers may end the session, and with it the ownership, later than the client.
          if (quorate.state === "expired") return { type: "info", error: "its session has expired" };
          return { type: "ok", value };
        }
        default:
          throw noSuchFunction(name, invoke);
      }
    }),
    generator: (_, keys, random) => {
      let holding: { readonly key: string; readonly token: unknown } | undefined;
      const released = new Map<string, unknown>();
      return {
        next: () => {
          if (holding === undefined) return { f: "acquire", key: random.pick(keys), value: null };
          const { key, token } = holding;
          if (random.chance(1 / WRITES_PER_HOLD)) return { f: "release", key, value: token };
          if (confirms && random.chance(CONFIRM_SHARE)) return { f: "confirm", key, value: token };
          // An etcd client records token 0 for a lock without an entry, which is no token to write with.
          return { f: "write", key, value: (random.chance(STALE_SHARE) && released.get(key)) || token };
        },
        completed: ({ f, key = "", value }, completion) => {
          if (f === "release" && completion.type === "ok") released.set(key, value);
          // Release even after a rejected write: the client may still be in the queue, and has to leave that
          // first.
          if (f === "release") holding = undefined;
          if (f === "acquire" && completion.type === "ok") holding = { key, token: completion.value };
        },
      };
    },
    finalGenerator: () => [],
    model,
  };
}
