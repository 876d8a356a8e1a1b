import {
  create,
  type DescField,
  type DescMessage,
  type Message,
  ScalarType,
  toBinary,
} from "@bufbuild/protobuf";
import * as fc from "fast-check";

/** Maximum nesting of messages: transactions may contain transactions. */
const DEPTH_MAX = 4;

/** Strings that are valid, or nearly valid, in some field. None is the address of another machine. */
const texts = [
  ...[
    "",
    "/",
    "//",
    "/a",
    "/a/",
    "/a/b",
    "/a//b",
    "a",
    "/a/../b",
    "/é",
    "/\u0000",
    "/ ",
    "/%2f",
    "/$" + "{user}",
  ],
  ...[
    "/a0000000001",
    `/${"x".repeat(5_000)}`,
    "/x".repeat(300),
    "127.0.0.1:1",
    "localhost:1",
    "a:b:c",
    "n9",
    "-",
  ],
];

const int32s = [0, 1, 2, -1, 127, 128, 2 ** 31 - 1, -(2 ** 31)];
const uint32s = [0, 1, 2, 3, 127, 128, 2 ** 31, 2 ** 32 - 1];
const int64s = [0n, 1n, 2n, 3n, -1n, 1_000n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 63n - 1n, -(2n ** 63n)];
const uint64s = [0n, 1n, 2n, 3n, 1_000n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 63n, 2n ** 64n - 1n];
const doubles = [0, -0, 1, -1, 0.5, Number.NaN, Number.POSITIVE_INFINITY, Number.MAX_VALUE];

function scalar(type: ScalarType): fc.Arbitrary<unknown> {
  switch (type) {
    case ScalarType.BOOL:
      return fc.boolean();
    case ScalarType.STRING:
      return fc.constantFrom(...texts);
    case ScalarType.BYTES:
      return fc.oneof(fc.uint8Array({ maxLength: 16 }), fc.constant(new Uint8Array(5_000)));
    case ScalarType.DOUBLE:
    case ScalarType.FLOAT:
      return fc.constantFrom(...doubles);
    case ScalarType.INT64:
    case ScalarType.SINT64:
    case ScalarType.SFIXED64:
      return fc.constantFrom(...int64s);
    case ScalarType.UINT64:
    case ScalarType.FIXED64:
      return fc.constantFrom(...uint64s);
    case ScalarType.UINT32:
    case ScalarType.FIXED32:
      return fc.constantFrom(...uint32s);
    case ScalarType.INT32:
    case ScalarType.SINT32:
    case ScalarType.SFIXED32:
      return fc.constantFrom(...int32s);
  }
}

function fieldOf(field: DescField, depth: number): fc.Arbitrary<unknown> {
  switch (field.fieldKind) {
    case "scalar":
      return scalar(field.scalar);
    case "enum":
      return fc.constantFrom(...field.enum.values.map(({ number }) => number), 99);
    case "message":
      return messageOf(field.message, depth - 1);
    case "list": {
      const item =
        field.listKind === "message"
          ? messageOf(field.message, depth - 1)
          : field.listKind === "enum"
            ? fc.constantFrom(...field.enum.values.map(({ number }) => number), 99)
            : scalar(field.scalar);
      return fc.array(item, { maxLength: 3 });
    }
    case "map":
      // The fuzzed messages have no fields of this kind.
      return fc.constant({});
  }
}

/** Whether a field may occur at this depth. */
function fits(field: DescField, depth: number): boolean {
  return field.message === undefined || depth > 1;
}

const made = new Map<string, fc.Arbitrary<Message>>();

/** Generates messages whose fields are individually plausible, but mostly inconsistent with each other. */
export function messageOf(kind: DescMessage, depth = DEPTH_MAX): fc.Arbitrary<Message> {
  const name = `${kind.typeName} ${depth}`;
  const known = made.get(name);
  if (known !== undefined) return known;
  const members = kind.members.flatMap((member): [string, fc.Arbitrary<unknown>][] => {
    if (member.kind === "oneof") {
      const cases = member.fields
        .filter((field) => fits(field, depth))
        .map((field) => fieldOf(field, depth).map((value) => ({ case: field.localName, value })));
      return cases.length === 0 ? [] : [[member.localName, fc.oneof(...cases)]];
    }
    return fits(member, depth) ? [[member.localName, fieldOf(member, depth)]] : [];
  });
  const message = fc
    .record(Object.fromEntries(members), { requiredKeys: [] })
    .map((fields) => create(kind, fields as Parameters<typeof create>[1]));
  made.set(name, message);
  return message;
}

/** Generates messages like `messageOf`, encoded. */
export function bytesOf(kind: DescMessage): fc.Arbitrary<Buffer> {
  return messageOf(kind).map((message) => Buffer.from(toBinary(kind, message)));
}

/** Generates encoded messages with some bytes changed, truncated or repeated. */
export function damagedBytesOf(kind: DescMessage): fc.Arbitrary<Buffer> {
  const change = fc.record({
    kind: fc.constantFrom("turn", "cut", "repeat", "insert"),
    at: fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true }),
    byte: fc.integer({ min: 0, max: 255 }),
  });
  return fc.tuple(bytesOf(kind), fc.array(change, { minLength: 1, maxLength: 4 })).map(([sound, changes]) =>
    changes.reduce((bytes, { kind: what, at, byte }) => {
      const place = Math.floor(at * (bytes.length + 1));
      const [head, tail] = [bytes.subarray(0, place), bytes.subarray(place)];
      if (what === "cut") return head;
      if (what === "insert") return Buffer.concat([head, Buffer.from([byte]), tail]);
      if (what === "repeat") return Buffer.concat([head, tail, tail]);
      const flipped = Buffer.from(bytes);
      if (place < flipped.length) flipped[place] = byte;
      return flipped;
    }, sound),
  );
}
