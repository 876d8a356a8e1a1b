import { codecOf, type ListResponse, ListResponseSchema, type Written } from "#proto";
import { ResponseBudget } from "../../../operations/reads/response-budget.ts";
import type { RangeResult } from "../../../state-machine/index.ts";
import { type KeyTimes, toListResponse } from "./responses.ts";

/** The encoded nodes of a list response. */
interface WrittenNodes {
  readonly bytes: Buffer;
  /** Whether the list has more nodes than fit in the response. */
  readonly more: boolean;
}

const lists = codecOf(ListResponseSchema);
/** Encoded nodes, keyed by the entries of a cached list. */
const written = new WeakMap<RangeResult["entries"], WrittenNodes>();

/** The field number of a list's nodes, and the length-delimited wire type. */
const NODES = 2;
const LENGTH_DELIMITED = 2;

/**
 * The response to a list. Encoding takes most of a list's time, so a cached list is encoded once. Later
 * responses carry its encoded nodes as an unknown field. That excludes keys with a TTL, whose remaining time changes.
 */
export function toCachedListResponse(result: RangeResult, times: KeyTimes): Written<ListResponse> {
  const { isKept, entries } = result;
  const isConstant =
    isKept && (written.has(entries) || entries.every(({ entry }) => entry?.ttlMs === undefined));
  if (!isConstant) return toListResponse(result, new ResponseBudget(), times);
  const { bytes, more } = writtenNodes(result);
  const response: Written<ListResponse> = {
    $typeName: "quorate.v1.ListResponse",
    revision: result.revision,
    more,
    nodes: [],
  };
  // Skip the first tag, because the encoder writes it from the field number.
  const data = bytes.subarray(1);
  if (bytes.length > 0) response.$unknown = [{ no: NODES, wireType: LENGTH_DELIMITED, data }];
  return response;
}

function writtenNodes(result: RangeResult): WrittenNodes {
  const known = written.get(result.entries);
  if (known !== undefined) return known;
  const { nodes, more } = toListResponse(result, new ResponseBudget());
  const bytes = lists.encode({ $typeName: "quorate.v1.ListResponse", revision: 0, more: false, nodes });
  const made = { bytes, more };
  written.set(result.entries, made);
  return made;
}

/** The size of a list response's pre-encoded nodes, in bytes. */
export function keptBytes({ $unknown: kept = [] }: Written<ListResponse>): number {
  return kept.reduce((sum, { data }) => sum + data.length, 0);
}
