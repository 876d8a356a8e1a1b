import type { Written } from "#proto";
import {
  RangeRequest_SortOrder as Order,
  type RangeRequest,
  type RangeResponse,
  RangeResponseSchema,
  type ResponseHeader,
  RangeRequest_SortTarget as Target,
} from "#proto/etcd";
import type { UnpagedList } from "../../../operations/reads/key-reads.ts";
import type { Selection } from "../../../operations/reads/unpaged-read.ts";
import {
  compareValues,
  type Entry,
  type Range,
  type RangeEntry,
  type RangeResult,
  type Steps,
} from "../../../state-machine/index.ts";
import { etcdError } from "../errors.ts";
import { endFromEtcd, keyFromEtcd } from "../keys.ts";
import { numberOf } from "../numbers.ts";
import { type LongResponse, responseWith } from "../responses/long-response.ts";
import { sortInSteps } from "../responses/sorting.ts";
import { listOf } from "./key-value.ts";

/** Maximum number of entries processed per step, which takes less than a millisecond. */
const STEP_ENTRIES = 8_192;

/** Whether a request has no filter, and asks for the order in which keys are stored. */
export function isPlain(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  const bounds = [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision];
  const isInKeyOrder = request.sortTarget === Target.KEY && request.sortOrder !== Order.DESCEND;
  return isInKeyOrder && bounds.every((bound) => bound === 0n);
}

/** Whether the response depends on more keys than it returns, so that the limit must be applied last. */
function needsAll(request: RangeRequest): boolean {
  if (isPlain(request)) return false;
  return (
    request.sortOrder !== Order.NONE ||
    request.minModRevision !== 0n ||
    request.maxModRevision !== 0n ||
    request.minCreateRevision !== 0n ||
    request.maxCreateRevision !== 0n
  );
}

function limitOf(request: RangeRequest): number {
  return Math.max(0, numberOf(request.limit));
}

/**
 * The range to read for a request. {@link buildRangeResponse} builds the response from its result, because
 * the state machine does not sort or filter.
 * @throws EtcdError for a request that etcd rejects.
 */
export function toRange(request: RangeRequest): Range {
  if (request.key.length === 0) throw etcdError("emptyKey");
  if (
    !Object.values<number>(Order).includes(request.sortOrder) ||
    !Object.values<number>(Target).includes(request.sortTarget)
  ) {
    throw etcdError("invalidSortOption");
  }
  const limit = limitOf(request);
  // With a sort target but no order, etcd sorts only the first `limit + 1` keys. It reads the extra key to
  // set `more`.
  const isPartlySorted = request.sortTarget !== Target.KEY && limit > 0;
  return {
    kind: "range",
    key: keyFromEtcd(request.key),
    end: endFromEtcd(request.rangeEnd),
    limit: needsAll(request) ? 0 : limit + (isPartlySorted ? 1 : 0),
    revision: Math.max(0, numberOf(request.revision)),
    keysOnly: request.keysOnly && request.sortTarget !== Target.VALUE,
    countOnly: request.countOnly,
    childrenOf: undefined,
  };
}

/** How the range of a request is read. Sorting by value needs all values in memory. */
export function readOptionsOf(request: RangeRequest): UnpagedList {
  return { selection: selectionOf(request), streamsValues: request.sortTarget !== Target.VALUE };
}

/** The selection that discards unneeded entries while the range is read; undefined if all are needed. */
function selectionOf(request: RangeRequest): Selection | undefined {
  if (!needsAll(request)) return undefined;
  // Keep one entry beyond the limit, to determine `more`.
  const limit = limitOf(request) && limitOf(request) + 1;
  const { sortTarget, sortOrder } = request;
  const sign = sortOrder === Order.DESCEND ? -1 : 1;
  function* keepBest(entries: RangeEntry[]): Steps<RangeEntry[]> {
    if (sortTarget === Target.KEY) return sign < 0 ? entries.slice(-limit) : entries.slice(0, limit);
    const difference = differenceBy(sortTarget);
    const sorted = yield* sortInSteps(entries, ({ entry: left }, { entry: right }) =>
      left === undefined || right === undefined ? 0 : sign * difference(left, right),
    );
    return sorted.slice(0, limit);
  }
  return { matches: (entry) => passes(request, entry), limit, keepBest };
}

/** Builds the response from the result of {@link toRange}, in steps if it is large. */
export function* buildRangeResponse(
  request: RangeRequest,
  { entries, count }: Pick<RangeResult, "entries" | "count">,
  header: Written<ResponseHeader>,
): Steps<Written<RangeResponse> | LongResponse> {
  const passed: Entry[] = [];
  const isFiltered = needsAll(request);
  for (const [at, { entry }] of entries.entries()) {
    if (entry !== undefined && (!isFiltered || passes(request, entry))) passed.push(entry);
    if ((at + 1) % STEP_ENTRIES === 0) yield;
  }
  const wanted = yield* sortEntries(passed, request);
  const limit = limitOf(request);
  const isCut = limit > 0 && (isFiltered ? wanted.length : request.countOnly ? 0 : count) > limit;
  if (limit > 0 && wanted.length > limit) wanted.length = limit;
  return responseWith<RangeResponse, Entry>(
    RangeResponseSchema,
    { $typeName: "etcdserverpb.RangeResponse", header, kvs: [], more: isCut, count },
    "kvs",
    listOf(wanted, request.keysOnly),
  );
}

function passes(request: RangeRequest, { modRevision, createRevision }: Entry): boolean {
  return (
    isWithin(modRevision, request.minModRevision, request.maxModRevision) &&
    isWithin(createRevision, request.minCreateRevision, request.maxCreateRevision)
  );
}

function isWithin(revision: number, min: bigint, max: bigint): boolean {
  return (min === 0n || revision >= numberOf(min)) && (max === 0n || revision <= numberOf(max));
}

/** Sorts entries as the request specifies. The input must be in key order. */
function* sortEntries(entries: Entry[], { sortOrder, sortTarget }: RangeRequest): Steps<Entry[]> {
  if (sortTarget === Target.KEY) return sortOrder === Order.DESCEND ? entries.reverse() : entries;
  const sign = sortOrder === Order.DESCEND ? -1 : 1;
  const difference = differenceBy(sortTarget);
  return yield* sortInSteps(entries, (left, right) => sign * difference(left, right));
}

function differenceBy(target: Target): (left: Entry, right: Entry) => number {
  if (target === Target.VERSION) return (left, right) => left.version - right.version;
  if (target === Target.CREATE) return (left, right) => left.createRevision - right.createRevision;
  if (target === Target.MOD) return (left, right) => left.modRevision - right.modRevision;
  return (left, right) => compareValues(left.value, right.value);
}
