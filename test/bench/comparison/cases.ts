/** A benchmark case: one kind of operation, measured at several load levels. */
export interface Case {
  /** Description of the measured operation. */
  readonly title: string;
  /** The unit of `sizes`. */
  readonly unit: "in flight" | "connections" | "watches" | "contenders";
  readonly sizes: readonly number[];
  /** The minimum revision increase per operation, used to verify that it was applied. */
  readonly revisions: number;
  /**
   * Overrides the number of warm-up operations. It is a count because JIT compilation is triggered by calls,
   * not time.
   */
  readonly warmUp?: number;
  /** Milliseconds between two measured calls. The rate excludes these pauses. */
  readonly pauseMs?: number;
  /** Whether each round starts a new cluster and client, and measures their first operations. */
  readonly isCold?: boolean;
}

const write = { unit: "in flight", revisions: 1 } as const;
const read = { unit: "in flight", revisions: 0 } as const;
const lock = { unit: "contenders", revisions: 1 } as const;
const fleet = { unit: "connections", sizes: [1_000] } as const;

/** All cases, in run order. Each system's driver implements them. */
export const cases = {
  "put-cold": { ...write, title: "put, new cluster and client", sizes: [1], isCold: true },
  put: { ...write, title: "put", sizes: [1, 100, 1_000] },
  "put-paced": { ...write, title: "put, 10 ms apart", sizes: [1], pauseMs: 10 },
  get: { ...read, title: "linearizable get", sizes: [1, 200] },
  "get-paced": { ...read, title: "linearizable get, 10 ms apart", sizes: [1], pauseMs: 10 },
  "lock-free": { ...lock, title: "uncontended lock and release", unit: "in flight", sizes: [1] },
  "lock-keys": { ...write, title: "lock and release, distinct keys", sizes: [100] },
  "lock-keys-held": { ...write, title: "lock held for 50 ms, distinct keys", sizes: [100, 1_000] },
  lock: { ...lock, title: "lock hand-over", sizes: [2, 200] },
  list: { ...read, title: "list of 1,000 keys, repeated", sizes: [10], warmUp: 1_000 },
  "list-uncached": { ...read, title: "list of 1,000 keys, uncached", sizes: [10], warmUp: 1_000 },
  txn: { ...write, title: "transaction of 10 puts", sizes: [100] },
  "put-fleet": { ...write, ...fleet, title: "put, one call on each connection" },
  "fan-out": { ...read, title: "delivery to a watch", unit: "watches", sizes: [1_000] },
  "etcd-put": { ...write, title: "etcd API: put", sizes: [100] },
  "etcd-get": { ...read, title: "etcd API: linearizable get", sizes: [100] },
  // Runs last, because its leases remain afterwards.
  "lease-grant": { ...read, title: "lease grant", sizes: [100] },
} as const satisfies Readonly<Record<string, Case>>;

export type CaseName = keyof typeof cases;
