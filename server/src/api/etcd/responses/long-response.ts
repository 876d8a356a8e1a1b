import type { DescMessage, Message } from "@bufbuild/protobuf";
import type { Written } from "#proto";
import { apiBounds } from "../../bounds.ts";

// etcd's responses have no size limit: a range may have a million keys. A response that would block the event
// loop is built and encoded in slices, one per iteration.

/** The size of one slice of a list: a few milliseconds of work. */
const SLICE_ITEMS = 1_024;
const SLICE_BYTES = 1_048_576;

/** A response whose lists are built in slices while it is encoded. */
export class LongResponse {
  readonly desc: DescMessage;
  /** The response without its list. */
  readonly head: Written<Message>;
  /** The property name of the list field. */
  readonly list: string;
  readonly slices: Iterable<Slice>;

  constructor(desc: DescMessage, head: Written<Message>, list: string, slices: Iterable<Slice>) {
    this.desc = desc;
    this.head = head;
    this.list = list;
    this.slices = slices;
  }
}

/** A long response that is too large to hold in memory. Its slices can be read more than once. */
export class StreamedResponse extends LongResponse {
  constructor({ desc, head, list, slices }: LongResponse) {
    super(desc, head, list, slices);
  }
}

/** A large response is encoded while it is sent, so that its values are in memory only once. */
export function streamedIfLarge<Response>(response: Response, bytes: number): Response | StreamedResponse {
  const isLarge = response instanceof LongResponse && bytes >= apiBounds.streamedResponseBytesMin;
  return isLarge ? new StreamedResponse(response) : response;
}

/** A slice of a list's items, or a single item that contains a nested long response. */
export type Slice = readonly unknown[] | NestedResponse;

/** A message with a long response in one of its fields, and nothing else. */
export interface NestedResponse {
  readonly desc: DescMessage;
  /** The local name of the field. */
  readonly field: string;
  readonly nested: LongResponse;
}

/** Describes how to produce the items of a list. */
export interface ListOf<Item> {
  readonly items: readonly Item[];
  /** The approximate size of an item in bytes. */
  readonly bytesOf: (item: Item) => number;
  readonly make: (item: Item) => unknown;
}

/**
 * Builds a response from `head`, whose list is empty, and the list's items. A short response is built
 * immediately.
 */
export function responseWith<Output extends Message, Item>(
  desc: DescMessage,
  head: Written<Output>,
  list: keyof Output & string,
  source: ListOf<Item>,
): Written<Output> | LongResponse {
  const { items, make } = source;
  return sliceEnd(source, 0) === items.length
    ? { ...head, [list]: items.map((item) => make(item)) }
    : new LongResponse(desc, head, list, { [Symbol.iterator]: () => splitIntoSlices(source) });
}

function* splitIntoSlices<Item>(source: ListOf<Item>): Generator<readonly unknown[]> {
  for (let at = 0; at < source.items.length;) {
    const end = sliceEnd(source, at);
    yield source.items.slice(at, end).map((item) => source.make(item));
    at = end;
  }
}

function sliceEnd<Item>({ items, bytesOf }: ListOf<Item>, from: number): number {
  let bytes = 0;
  for (let at = from; at < items.length; at += 1) {
    if (at - from === SLICE_ITEMS || bytes > SLICE_BYTES) return at;
    bytes += bytesOf(items[at] as Item);
  }
  return items.length;
}
