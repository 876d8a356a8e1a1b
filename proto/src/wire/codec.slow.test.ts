import {
  type DescField,
  type DescMessage,
  fromBinary,
  type Message,
  ScalarType,
  toBinary,
} from "@bufbuild/protobuf";
import { FeatureSet_FieldPresence } from "@bufbuild/protobuf/wkt";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as proto from "#proto";

const { codecOf } = proto;
const plain = { noNullPrototype: true } as const;
/** The maximum nesting depth of generated messages; transactions can be nested. */
const DEPTH_MAX = 3;

const number64 = fc.oneof(
  fc.constantFrom(0n, 1n, 127n, 128n, 16_384n, 2n ** 31n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 63n - 1n),
  fc.bigInt({ min: 0n, max: 2n ** 63n - 1n }),
);

function scalarOf(scalar: ScalarType): fc.Arbitrary<unknown> {
  switch (scalar) {
    case ScalarType.UINT32:
    case ScalarType.FIXED32:
      return fc.oneof(fc.constant(0), fc.nat(), fc.constant(2 ** 32 - 1));
    case ScalarType.INT64:
      return fc.oneof({ weight: 9, arbitrary: number64 }, fc.constantFrom(-1n, -(2n ** 63n)));
    case ScalarType.UINT64:
    case ScalarType.FIXED64:
      return fc.oneof({ weight: 9, arbitrary: number64 }, fc.constantFrom(2n ** 63n, 2n ** 64n - 1n));
    case ScalarType.BOOL:
      return fc.boolean();
    case ScalarType.STRING:
      return fc.oneof(fc.string({ maxLength: 60 }), fc.string({ unit: "grapheme", maxLength: 60 }));
    case ScalarType.BYTES:
      return fc.uint8Array({ maxLength: 200 });
    default:
      throw new Error(`no such field is expected: ${scalar}`);
  }
}

function valueFor(field: DescField, depth: number): fc.Arbitrary<unknown> {
  const isList = field.fieldKind === "list";
  const what = isList ? field.listKind : field.fieldKind;
  if (what === "enum") return fc.constantFrom(...(field.enum?.values ?? []).map(({ number }) => number));
  if (what === "message" && field.message !== undefined) return messageOf(field.message, depth + 1);
  return scalarOf(field.scalar ?? ScalarType.BOOL);
}

/** Generates arbitrary messages of this type. */
function messageOf(desc: DescMessage, depth = 0): fc.Arbitrary<Message> {
  const properties: Record<string, fc.Arbitrary<unknown>> = { $typeName: fc.constant(desc.typeName) };
  for (const member of desc.members) {
    if (member.kind === "oneof") {
      const nothing = fc.constant({ case: undefined, value: undefined });
      const some = depth >= DEPTH_MAX ? [] : member.fields;
      const cases = some.map((field) =>
        fc.record({ case: fc.constant(field.localName), value: valueFor(field, depth) }, plain),
      );
      properties[member.localName] = fc.oneof(nothing, ...cases);
    } else if (member.fieldKind === "list") {
      properties[member.localName] =
        depth >= DEPTH_MAX ? fc.constant([]) : fc.array(valueFor(member, depth), { maxLength: 3 });
    } else if (member.fieldKind === "message") {
      properties[member.localName] =
        depth >= DEPTH_MAX ? fc.constant(undefined) : fc.option(valueFor(member, depth), { nil: undefined });
    } else if (member.presence === FeatureSet_FieldPresence.EXPLICIT) {
      properties[member.localName] = fc.option(valueFor(member, depth), { nil: undefined });
    } else {
      properties[member.localName] = valueFor(member, depth);
    }
  }
  return fc.record(properties, plain) as unknown as fc.Arbitrary<Message>;
}

/**
 * Converts a message to the writer's shorthand: numbers for 64-bit integers that fit, and strings for bytes.
 */
function simply(value: unknown): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (value instanceof Uint8Array) return Buffer.from(value).toString("latin1");
  if (Array.isArray(value)) return value.map(simply);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, simply(field)]));
}

/** Quorate's own message types, which have generated codecs. The protobuf library handles all others. */
const schemas = Object.entries(proto).flatMap(([name, value]) => {
  if (!name.endsWith("Schema") || !("members" in (value as object))) return [];
  const desc = value as DescMessage;
  return desc.typeName.startsWith("quorate.") ? [[name, desc] as const] : [];
});

describe("an encoded message", () => {
  it.each(schemas)("the codec for %s matches the protobuf library", async (_, desc) => {
    await fc.assert(
      fc.property(messageOf(desc), (message) => {
        const expected = toBinary(desc, message);
        expect(Buffer.compare(codecOf(desc).encode(message), expected)).toBe(0);
        expect(Buffer.compare(codecOf(desc).encode(simply(message) as Message), expected)).toBe(0);
        const read = codecOf(desc).decode(Buffer.from(expected));
        expect(read).toEqual(fromBinary(desc, Buffer.from(expected)));
        expect(Object.keys(read)).toEqual(expect.arrayContaining(Object.keys(fromBinary(desc, expected))));
        // A decoded message must also re-encode to the same bytes.
        expect(Buffer.compare(codecOf(desc).encode(fromBinary(desc, expected)), expected)).toBe(0);
      }),
      { numRuns: 40 },
    );
  });

  it("accepts or rejects a corrupt message exactly as the protobuf library does", async () => {
    const desc = proto.SessionRequestSchema;
    const outcome = (read: () => unknown): unknown => {
      try {
        return read();
      } catch {
        return "refused";
      }
    };
    await fc.assert(
      fc.property(messageOf(desc), fc.nat(), fc.nat({ max: 255 }), (message, place, byte) => {
        const bytes = Buffer.from(toBinary(desc, message as proto.SessionRequest));
        bytes[place % (bytes.length + 1)] = byte;
        const read = outcome(() => codecOf(desc).decode(bytes));
        expect(read).toEqual(outcome(() => fromBinary(desc, bytes)));
      }),
      { numRuns: 2_000 },
    );
  });

  it("preserves unknown fields from a newer version", () => {
    const newer = Buffer.from([
      ...toBinary(proto.FenceSchema, fence("/a")),
      0xf8,
      0x07,
      0x05,
      0x82,
      0x08,
      2,
      7,
      7,
    ]);
    expect(
      Buffer.compare(codecOf(proto.FenceSchema).encode(fromBinary(proto.FenceSchema, newer)), newer),
    ).toBe(0);
  });

  it("rejects an invalid field value with the protobuf library's error", () => {
    const wrong = { ...fence("/a"), token: "five" } as unknown as proto.Fence;
    expect(() => codecOf(proto.FenceSchema).encode(wrong)).toThrow(/quorate\.v1\.Fence\.token/);
    // Partial output of the failed message must not leak into the next one.
    expect(fromBinary(proto.FenceSchema, codecOf(proto.FenceSchema).encode(fence("/b"))).key).toBe("/b");
  });

  it("encodes a message that is larger than the initial buffer", () => {
    const value = new Uint8Array(9_000_000).fill(7);
    const message = {
      $typeName: "quorate.v1.PutRequest",
      path: "/a",
      value,
      leaseId: 5n,
      ttlMs: 0n,
    } as proto.PutRequest;
    const request = { ...message, sequential: false, returnPrevious: true };
    const read = fromBinary(proto.PutRequestSchema, codecOf(proto.PutRequestSchema).encode(request));
    expect([read.path, read.value.length, read.value.at(-1), read.leaseId]).toEqual(["/a", 9_000_000, 7, 5n]);
  });
});

function fence(key: string): proto.Fence {
  return { $typeName: "quorate.v1.Fence", key, token: 5n, shared: false, locks: [] };
}
