import type { DescMessage, Message } from "@bufbuild/protobuf";
import type { Written } from "@quorate/proto";

// Protobuf's lists have no end, and neither have etcd's answers: a range may have a million keys. What would
// hold up other work for long is made and written in slices, in a turn of the event loop each.

/** What of a list is made and written at once: some milliseconds. */
const SLICE_ITEMS = 1_024;
const SLICE_BYTES = 1_048_576;

/** An answer that is made while it is written: its lists come in slices. */
export class LongAnswer {
  readonly desc: DescMessage;
  /** The answer without its list. */
  readonly head: Written<Message>;
  /** The local name of the list. */
  readonly list: string;
  readonly slices: Iterable<Slice>;

  constructor(desc: DescMessage, head: Written<Message>, list: string, slices: Iterable<Slice>) {
    this.desc = desc;
    this.head = head;
    this.list = list;
    this.slices = slices;
  }
}

/** A long answer that is too large to exist as a whole. Its slices can be read more than once. */
export class StreamedAnswer extends LongAnswer {
  constructor({ desc, head, list, slices }: LongAnswer) {
    super(desc, head, list, slices);
  }
}

/** Some items of a list, or one that has a long answer within it. */
export type Slice = readonly unknown[] | InnerAnswer;

/** A message with a long answer in one of its fields, and nothing else. */
export interface InnerAnswer {
  readonly desc: DescMessage;
  /** The local name of the field. */
  readonly field: string;
  readonly answer: LongAnswer;
}

/** How to make the items of a list. */
export interface ListOf<Item> {
  readonly items: readonly Item[];
  /** About how many bytes one takes. */
  readonly bytesOf: (item: Item) => number;
  readonly make: (item: Item) => unknown;
}

/** An answer with a list, which `head` has as an empty one: at once if it is short. */
export function answerWith<Output extends Message, Item>(
  desc: DescMessage,
  head: Written<Output>,
  list: keyof Output & string,
  source: ListOf<Item>,
): Written<Output> | LongAnswer {
  const { items, make } = source;
  return sliceEnd(source, 0) === items.length
    ? { ...head, [list]: items.map((item) => make(item)) }
    : new LongAnswer(desc, head, list, { [Symbol.iterator]: () => slicesOf(source) });
}

function* slicesOf<Item>(source: ListOf<Item>): Generator<readonly unknown[]> {
  for (let at = 0; at < source.items.length; ) {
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
