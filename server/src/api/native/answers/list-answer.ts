import { codecOf, type ListResponse, ListResponseSchema, type Written } from "@quorate/proto";
import { AnswerRoom } from "../../../operations/reads/answer-room.js";
import type { RangeResult } from "../../../state-machine/index.js";
import { toListResponse } from "./responses.js";

/** A message that has only nodes, as it is written. */
interface WrittenNodes {
  readonly bytes: Buffer;
  /** Whether there are more than fit. */
  readonly more: boolean;
}

const lists = codecOf(ListResponseSchema);
/** By the entries of an answer that is kept. */
const written = new WeakMap<RangeResult["entries"], WrittenNodes>();

/** The nodes' field in a list: its number, and the type of what has a length. */
const NODES = 2;
const LENGTH_DELIMITED = 2;

/**
 * The answer to a list. One that is kept is written once, which takes most of the time of a list: later
 * answers have its nodes as bytes, in the form of a field that is not known.
 */
export function toListAnswer(result: RangeResult): Written<ListResponse> {
  if (result.isKept !== true) return toListResponse(result, new AnswerRoom());
  const { bytes, more } = writtenNodes(result);
  const answer: Written<ListResponse> = {
    $typeName: "quorate.v1.ListResponse",
    revision: result.revision,
    more,
    nodes: [],
  };
  // Without the first tag, which is written from the field's number.
  const data = bytes.subarray(1);
  if (bytes.length > 0) answer.$unknown = [{ no: NODES, wireType: LENGTH_DELIMITED, data }];
  return answer;
}

function writtenNodes(result: RangeResult): WrittenNodes {
  const known = written.get(result.entries);
  if (known !== undefined) return known;
  const { nodes, more } = toListResponse(result, new AnswerRoom());
  const bytes = lists.encode({ $typeName: "quorate.v1.ListResponse", revision: 0, more: false, nodes });
  const made = { bytes, more };
  written.set(result.entries, made);
  return made;
}

/** How many bytes of a list are written already. */
export function keptBytes({ $unknown: kept = [] }: Written<ListResponse>): number {
  return kept.reduce((sum, { data }) => sum + data.length, 0);
}
