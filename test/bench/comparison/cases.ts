/** One kind of operation to compare, at several sizes of load. */
export interface Case {
  /** What one operation is. */
  readonly title: string;
  /** What `sizes` counts. */
  readonly unit: "in flight" | "connections" | "watches" | "leases" | "contenders";
  readonly sizes: readonly number[];
  /** By how much an operation raises the store's revision, at least: proves that it was done. */
  readonly revisions: number;
  /** Minimum time, in milliseconds, until the load is steady. */
  readonly warmUpMs?: number;
}

/**
 * Every case, in the order in which they are run. Each system's driver says how to run it, or why it cannot.
 */
export const cases = {
  put: { title: "put, one key", unit: "in flight", sizes: [1, 100, 1_000], revisions: 1 },
  "put-fresh": { title: "put, fresh keys", unit: "in flight", sizes: [1_000], revisions: 1 },
  "put-unary": { title: "put, plain gRPC", unit: "in flight", sizes: [100], revisions: 1 },
  "put-fleet": {
    title: "put, one call on each connection",
    unit: "connections",
    sizes: [1_000],
    warmUpMs: 2_000,
    revisions: 1,
  },
  get: { title: "get, linearizable", unit: "in flight", sizes: [1, 200, 1_000], revisions: 0 },
  "get-fleet": {
    title: "get, linearizable, one call on each connection",
    unit: "connections",
    sizes: [1_000],
    warmUpMs: 2_000,
    revisions: 0,
  },
  "get-local": { title: "get, serializable", unit: "in flight", sizes: [200], revisions: 0 },
  mixed: { title: "9 gets to 1 put", unit: "in flight", sizes: [100], revisions: 0 },
  swap: { title: "compare and swap", unit: "in flight", sizes: [100], revisions: 1 },
  "swap-contended": { title: "compare and swap, one key", unit: "in flight", sizes: [10], revisions: 1 },
  list: { title: "list of 1,000 keys", unit: "in flight", sizes: [10], revisions: 0 },
  "list-changing": {
    title: "list of 1,000 keys, one changes ten times a second",
    unit: "in flight",
    sizes: [10],
    revisions: 0,
  },
  txn: { title: "transaction of 10 puts", unit: "in flight", sizes: [100], revisions: 1 },
  "fan-out": { title: "delivery to a watch", unit: "watches", sizes: [1_000, 10_000], revisions: 0 },
  lock: { title: "lock, hand-over", unit: "contenders", sizes: [2, 200], revisions: 1 },
  "keep-alive": {
    title: "keepalive of a lease",
    unit: "leases",
    sizes: [100_000],
    revisions: 0,
    warmUpMs: 1_000,
  },
  "lease-grant": { title: "lease, grant", unit: "in flight", sizes: [100], revisions: 0 },
  "etcd-put": { title: "etcd's API: put", unit: "in flight", sizes: [100], revisions: 1 },
  "etcd-get": { title: "etcd's API: get, linearizable", unit: "in flight", sizes: [100], revisions: 0 },
  "etcd-put-fleet": {
    title: "etcd's API: put, one call on each connection",
    unit: "connections",
    sizes: [1_000],
    warmUpMs: 2_000,
    revisions: 1,
  },
  "etcd-get-fleet": {
    title: "etcd's API: get, linearizable, one call on each connection",
    unit: "connections",
    sizes: [1_000],
    warmUpMs: 2_000,
    revisions: 0,
  },
  "etcd-fan-out": {
    title: "etcd's API: delivery to a watch",
    unit: "watches",
    sizes: [1_000],
    revisions: 0,
  },
} as const satisfies Readonly<Record<string, Case>>;

export type CaseName = keyof typeof cases;
