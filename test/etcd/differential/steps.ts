import type { MessageInitShape } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import type {
  CompareSchema,
  DeleteRangeRequestSchema,
  PutRequestSchema,
  RangeRequestSchema,
  TxnRequestSchema,
  WatchCreateRequestSchema,
} from "#proto/etcd";

type Range = MessageInitShape<typeof RangeRequestSchema>;
type Put = MessageInitShape<typeof PutRequestSchema>;
type Watch = MessageInitShape<typeof WatchCreateRequestSchema>;
type Delete = MessageInitShape<typeof DeleteRangeRequestSchema>;
type Compare = MessageInitShape<typeof CompareSchema>;
export type Txn = MessageInitShape<typeof TxnRequestSchema>;

/**
 * A request for both servers. Its revisions and lease IDs are relative to the start of the run, when both
 * stores are empty, so it works on stores with different histories: see {@link rebased}.
 */
export type Step =
  | { readonly kind: "range"; readonly request: Range }
  | { readonly kind: "put"; readonly request: Put }
  | { readonly kind: "deleteRange"; readonly request: Delete }
  | { readonly kind: "txn"; readonly request: Txn }
  | { readonly kind: "compact"; readonly request: { readonly revision: bigint } }
  | { readonly kind: "leaseGrant"; readonly request: { readonly ID: bigint; readonly TTL: bigint } }
  | { readonly kind: "leaseRevoke" | "keepAlive"; readonly request: { readonly ID: bigint } }
  | { readonly kind: "leaseTimeToLive"; readonly request: { readonly ID: bigint; readonly keys: boolean } }
  | {
      readonly kind: "alarm";
      readonly request: { readonly action: number; readonly memberID: bigint; readonly alarm: number };
    }
  | { readonly kind: "locks"; readonly request: Contention }
  | { readonly kind: "watch"; readonly request: Watch };

/** A lock contention: one lease acquires a lock, a second waits, and the first releases it. */
export interface Contention {
  readonly holder: { readonly lease: bigint };
  readonly waiter: { readonly lease: bigint };
  /** Whether the lock is released by revoking the holder's lease instead of calling Unlock. */
  readonly revokes: boolean;
}

/** The request that clears the alarm which steps raise. */
export const disarm = { action: 2, memberID: 2n ** 64n - 1n, alarm: 1 } as const;

const bytes = (text: string): Uint8Array => Buffer.from(text, "latin1");

/**
 * Paths, non-path keys, and keys next to Quorate's reserved range. The list is short, because etcd's sort is
 * stable only for few items.
 */
const keys = ["", "\0", "\0a", "\x01", "/a", "/a/", "/a/b", "/a0", "a", "b", "\xff\xfe"].map(bytes);
const key = fc.constantFrom(...keys);
const someKey = fc.constantFrom(...keys.slice(1));
const end = fc.oneof(
  { weight: 2, arbitrary: fc.constant(bytes("")) },
  key,
  fc.constantFrom(bytes("\0"), bytes("b\0")),
);
const value = fc.constantFrom(bytes(""), bytes("1"), bytes("2"), bytes("10"), bytes("\xff\0"));
const revision = fc.oneof(
  { weight: 4, arbitrary: fc.constant(0n) },
  fc.bigInt({ min: 1n, max: 12n }),
  fc.constantFrom(1_000_000n),
);
const lease = fc.oneof({ weight: 3, arbitrary: fc.constant(0n) }, fc.constantFrom(1n, 2n, 3n));
const rarely = fc.integer({ min: 0, max: 4 }).map((number) => number === 0);

const range: fc.Arbitrary<Range> = fc.record({
  key,
  rangeEnd: end,
  limit: fc.constantFrom(0n, 0n, 0n, 1n, 2n, 3n, -1n),
  revision,
  sortOrder: fc.constantFrom(0, 0, 1, 2),
  sortTarget: fc.constantFrom(0, 0, 1, 2, 3, 4),
  serializable: rarely,
  keysOnly: rarely,
  countOnly: rarely,
  minModRevision: revision,
  maxModRevision: revision,
  minCreateRevision: revision,
  maxCreateRevision: revision,
});

const put: fc.Arbitrary<Put> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ key: someKey, value, lease, prevKv: fc.boolean() }) },
  fc.record({
    key,
    value,
    lease,
    prevKv: fc.boolean(),
    ignoreValue: fc.boolean(),
    ignoreLease: fc.boolean(),
  }),
);

const deleteRange: fc.Arbitrary<Delete> = fc.record({ key, rangeEnd: end, prevKv: fc.boolean() });

const compare: fc.Arbitrary<Compare> = fc
  .record({
    key,
    rangeEnd: end,
    result: fc.nat({ max: 3 }) as fc.Arbitrary<0 | 1 | 2 | 3>,
    number: revision,
    value,
    lease,
  })
  .chain(({ number, value: wanted, lease: id, ...rest }) =>
    fc.constantFrom<Compare>(
      { ...rest, target: 0, targetUnion: { case: "version", value: number > 12n ? 1n : number } },
      { ...rest, target: 1, targetUnion: { case: "createRevision", value: number } },
      { ...rest, target: 2, targetUnion: { case: "modRevision", value: number } },
      { ...rest, target: 3, targetUnion: { case: "value", value: wanted } },
      { ...rest, target: 4, targetUnion: { case: "lease", value: id } },
    ),
  );

const watch: fc.Arbitrary<Watch> = fc.record({
  key,
  rangeEnd: end,
  startRevision: revision,
  prevKv: fc.boolean(),
  filters: fc.constantFrom([], [], [0], [1], [0, 1]),
  fragment: fc.boolean(),
  // 0 lets the server choose the ID. It is also the ID of a stream's first watch.
  watchId: fc.constantFrom(0n, 0n, 0n, 1n, 7n),
});

const { txn } = fc.letrec<{ txn: Txn; operation: NonNullable<Txn["success"]>[number] }>((tie) => ({
  txn: fc.record({
    compare: fc.array(compare, { maxLength: 2 }),
    success: fc.array(tie("operation"), { maxLength: 3 }),
    failure: fc.array(tie("operation"), { maxLength: 3 }),
  }),
  operation: fc.oneof(
    { depthSize: "small", withCrossShrink: true },
    put.map((request) => ({ request: { case: "requestPut", value: request } }) as const),
    range.map((request) => ({ request: { case: "requestRange", value: request } }) as const),
    deleteRange.map((request) => ({ request: { case: "requestDeleteRange", value: request } }) as const),
    tie("txn").map((request) => ({ request: { case: "requestTxn", value: request } }) as const),
  ),
}));

type Operations = NonNullable<Txn["success"]>;

/** Flattens a branch into its operations, in order, including both branches of nested transactions. */
function flattened(branch: Operations = []): Operations {
  return branch.flatMap((operation) =>
    operation.request?.case === "requestTxn"
      ? [...flattened(operation.request.value.success), ...flattened(operation.request.value.failure)]
      : [operation],
  );
}

/**
 * etcd 3.5.30 panics if a put uses ignore_value or ignore_lease on a key deleted earlier in the same
 * transaction.
 */
function mayCrashEtcd(branch: Operations | undefined): boolean {
  const requests = flattened(branch).map(({ request }) => request);
  const firstDelete = requests.findIndex((request) => request?.case === "requestDeleteRange");
  return requests.some(
    (request, at) =>
      firstDelete !== -1 &&
      at > firstDelete &&
      request?.case === "requestPut" &&
      (request.value.ignoreValue === true || request.value.ignoreLease === true),
  );
}

const survivableTxn = txn.filter(({ success, failure }) => !mayCrashEtcd(success) && !mayCrashEtcd(failure));

const ID = fc.constantFrom(1n, 2n, 3n);
const step = <Kind extends Step["kind"]>(kind: Kind, request: fc.Arbitrary<unknown>): fc.Arbitrary<Step> =>
  request.map((given) => ({ kind, request: given }) as unknown as Step);

// Disarmed more often than raised, so that most puts succeed.
const alarm = fc.constantFrom(0, 1, 2, 2, 2, 2).map((action) => ({ ...disarm, action }));

const contention: fc.Arbitrary<Contention> = fc
  .tuple(ID, fc.constantFrom(0n, 1n), fc.boolean())
  .map(([lease, skip, revokes]) => ({
    holder: { lease },
    waiter: { lease: ((lease + skip) % 3n) + 1n },
    revokes,
  }));

/** Generates a short sequence of operations. */
export const steps: fc.Arbitrary<readonly Step[]> = fc.array(
  fc.oneof(
    { weight: 32, arbitrary: step("put", put) },
    { weight: 20, arbitrary: step("range", range) },
    { weight: 8, arbitrary: step("deleteRange", deleteRange) },
    { weight: 24, arbitrary: step("txn", survivableTxn) },
    { weight: 3, arbitrary: step("compact", fc.record({ revision: fc.bigInt({ min: 1n, max: 12n }) })) },
    { weight: 8, arbitrary: step("leaseGrant", fc.record({ ID, TTL: fc.constantFrom(100n, 1_000n) })) },
    { weight: 4, arbitrary: step("leaseRevoke", fc.record({ ID })) },
    { weight: 4, arbitrary: step("keepAlive", fc.record({ ID })) },
    { weight: 4, arbitrary: step("leaseTimeToLive", fc.record({ ID, keys: fc.boolean() })) },
    { weight: 4, arbitrary: step("alarm", alarm) },
    { weight: 4, arbitrary: step("locks", contention) },
    // Rare, because etcd delays a watch from a past revision by 100 ms.
    { weight: 1, arbitrary: step("watch", watch) },
  ),
  { minLength: 1, maxLength: 60, size: "max" },
);

const revisions = new Set([
  "revision",
  "startRevision",
  "minModRevision",
  "maxModRevision",
  "minCreateRevision",
  "maxCreateRevision",
]);
const targets = new Set(["createRevision", "modRevision"]);

/**
 * Converts a request's relative revisions and lease IDs to absolute ones, starting at `base` and
 * `firstLease`.
 */
export function rebased(request: unknown, base: bigint, firstLease: bigint): unknown {
  if (typeof request !== "object" || request === null || request instanceof Uint8Array) return request;
  if (Array.isArray(request)) return request.map((each) => rebased(each, base, firstLease));
  const fields = request as Readonly<Record<string, unknown>>;
  return Object.fromEntries(
    Object.entries(fields).map(([name, given]) => {
      const isTarget = name === "value" && targets.has(String(fields.case));
      if ((revisions.has(name) || isTarget) && typeof given === "bigint")
        return [name, given === 0n ? 0n : given + base];
      const isLease = name === "lease" || name === "ID" || (name === "value" && fields.case === "lease");
      if (isLease && typeof given === "bigint") return [name, given === 0n ? 0n : given + firstLease];
      return [name, rebased(given, base, firstLease)];
    }),
  );
}
