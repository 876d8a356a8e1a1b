import type { Edit, Mutation } from "./mutation.js";

const semantics = ["server/src/api/etcd/semantics.test.ts"];
const watches = ["server/src/api/etcd/watch/watch-stream.test.ts"];

/** Defines a bug that the adapter's unit tests catch. Bugs for the simulator are in `etcd-guarantees.ts`. */
function responseBug(name: string, wrong: string, tests: readonly string[], edit: Edit): Mutation {
  return { name: `etcd-${name}`, wrong, violates: ["ASSERT"], caughtBy: "unit tests", tests, edits: [edit] };
}

/** Bugs that make the etcd API respond differently from etcd. */
export const etcdMutations: readonly Mutation[] = [
  responseBug(
    "fragments-interleaved",
    "events of another watch come between two fragments",
    ["server/src/api/etcd/watch/fragments.test.ts"],
    {
      file: "server/src/api/etcd/watch/watch-stream.ts",
      find: "return this.#stream.isWaiting(this.#id);",
      replace: "return false;",
    },
  ),
  responseBug(
    "resumed-leader-leaves-queue",
    "an entry that changes its lease no longer excludes other clients",
    ["server/src/state-machine/shared-queue.slow.test.ts"],
    {
      file: "server/src/state-machine/queue-markers.ts",
      find: 'if (after !== undefined) mvcc.put(after, "", 0);',
      replace: "",
    },
  ),
  responseBug(
    "level-falls",
    "an old member lowers the feature level, which turns the shared lock queue off",
    ["server/src/node/members/member-list.test.ts"],
    {
      file: "server/src/state-machine/members.ts",
      find: "this.#clusterLevel = Math.max(this.#clusterLevel, clusterLevel);",
      replace: "",
    },
  ),
  responseBug("cut-before-sorted", "the first keys are sorted, not the last changed ones found", semantics, {
    file: "server/src/api/etcd/kv/ranges.ts",
    find: "    request.sortOrder !== Order.NONE ||\n",
    replace: "",
  }),
  responseBug("open-end-is-a-key", "a range to the end of the store ends at its first key", semantics, {
    file: "server/src/api/etcd/keys.ts",
    find: 'bytes.length === 1 && bytes[0] === 0 ? "" : keyFromEtcd(bytes)',
    replace: "keyFromEtcd(bytes)",
  }),
  responseBug("compacted-by-another-name", "clients that look for the text do not list anew", semantics, {
    file: "server/src/api/etcd/errors.ts",
    find: '  COMPACTED: "compacted",\n',
    replace: "",
  }),
  responseBug("inner-room-for-itself", "a transaction has room for any number of others", semantics, {
    file: "server/src/api/etcd/kv/transactions.ts",
    find: "return toPart(request.value, operationsMax);",
    replace: "return toPart(request.value, bounds.txnOperationsMax);",
  }),
  responseBug(
    "watch-begins-on-stale-state",
    "a watch that is opened during an outage delivers earlier changes",
    ["server/src/operations/watches/client-watches.test.ts"],
    {
      file: "server/src/operations/watches/client-watches.ts",
      find: "if (request.startRevision !== 0) this.#beginLocally",
      replace: "if (request.startRevision >= 0) this.#beginLocally",
    },
  ),
  responseBug("lease-left-behind", "a key that is put with a lease outlives it", semantics, {
    file: "server/src/api/etcd/kv/writes.ts",
    find: "lease: leaseIdOf(request.lease),",
    replace: "lease: 0,",
  }),
  responseBug(
    "gone-lease-expires-now",
    "a lease that is not there has no time left, as one that ends",
    semantics,
    {
      file: "server/src/api/etcd/lease/lease-methods.ts",
      find: "TTL: lease === undefined ? -1 :",
      replace: "TTL: lease === undefined ? 0 :",
    },
  ),
  responseBug("compares-anything", "a compare of one kind is made with the value of another", semantics, {
    file: "server/src/api/etcd/kv/compares.ts",
    find: 'return { kind: "modRevision", number: given',
    replace: 'return { kind: "version", number: given',
  }),
  responseBug("revision-in-parts", "a watch that did not ask for parts gets half of a transaction", watches, {
    file: "server/src/api/etcd/watch/watch-stream.ts",
    find: "if (this.#takesParts) this.#stream.sendEvents(",
    replace: "if (!this.#takesParts) this.#stream.sendEvents(",
  }),
  responseBug("filters-swapped", "who wants no puts gets no deletes", watches, {
    file: "server/src/api/etcd/watch/watch-specs.ts",
    find: "puts: !request.filters.includes(Filter.NOPUT)",
    replace: "puts: !request.filters.includes(Filter.NODELETE)",
  }),
  responseBug("progress-before-events", "clients are told that they have all while a watch lags", watches, {
    file: "server/src/api/etcd/watch/watch-stream.ts",
    find: "        if (revision !== undefined) {\n          this.send(NO_WATCH, {}, revision);",
    replace: "        if (true) {\n          this.send(NO_WATCH, {}, revision);",
  }),
  responseBug("delete-with-the-past", "a delete event holds the entry that nobody asked for", watches, {
    file: "server/src/api/etcd/watch/watch-responses.ts",
    find: "...(withPrevious && previous !== undefined && { prevKv",
    replace: "...(previous !== undefined && { prevKv",
  }),
  responseBug(
    "short-overtakes-long",
    "events of a watch overtake a large revision",
    ["server/src/api/etcd/responses/response-batches.test.ts"],
    {
      file: "server/src/api/etcd/responses/response-batches.ts",
      find: "this.#last = undefined;",
      replace: "",
    },
  ),
];
