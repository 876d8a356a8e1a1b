import { type DescField, type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";

const VALUE_BYTES_MAX = 1_572_864;
const MESSAGE_BYTES_MAX = 16_777_216;

/**
 * Lengths to try for string and bytes fields: at and beyond the limits of a path, a value and a gRPC message.
 */
export const lengths = [1_024, 1_025, VALUE_BYTES_MAX, VALUE_BYTES_MAX + 1, MESSAGE_BYTES_MAX - 256];

/**
 * Item counts to try for repeated fields: around the limits of a transaction, a role, a session message and a
 * keepalive.
 */
export const counts = [128, 129, 1_000, 1_001, 8_192, 8_193, 65_536, 65_537];

/** A number of empty items that fits in one message, but would exhaust the heap if decoded. */
export const FLOOD = 2_500_000;

/** The chain of nested fields from a request down to the field under test. */
export type FieldPath = readonly DescField[];

function isText({ scalar }: DescField): boolean {
  return scalar === ScalarType.STRING || scalar === ScalarType.BYTES;
}

/** Every string, bytes and repeated field in a message, at any depth, without following recursive types. */
export function largeFieldsOf(type: DescMessage, outer: FieldPath = []): FieldPath[] {
  return type.fields.flatMap((field) => {
    const path = [...outer, field];
    const own = isText(field) || field.fieldKind === "list" ? [path] : [];
    const { message } = field;
    const isEntered = message !== undefined && !path.some(({ parent }) => parent === message);
    return isEntered ? [...own, ...largeFieldsOf(message, path)] : own;
  });
}

/** Whether the last field of a path is a string or bytes field, and whether it is repeated. */
export function kindsOf(path: FieldPath): { readonly isLong: boolean; readonly isList: boolean } {
  const field = path.at(-1);
  return { isLong: field !== undefined && isText(field), isList: field?.fieldKind === "list" };
}

/** Encodes requests that are valid except for one oversized field. They contain no network addresses. */
export class LargeRequests {
  readonly #lease: number;
  readonly #readsSubtree: boolean;

  /**
   * `lease` must be the ID of an existing lease. Requests use the key /a. With `readsSubtree`, etcd reads
   * also cover the keys below it.
   */
  constructor(lease: number, readsSubtree = false) {
    this.#readsSubtree = readsSubtree;
    this.#lease = lease;
  }

  /** Builds a request in which the field at `path` has a single value of `length` bytes. */
  long(path: FieldPath, length: number): Buffer {
    return this.#within(path, (field) => delimited(field, Buffer.alloc(length, "x").fill("/", 0, 1)));
  }

  /** A request whose repeated field has `count` items. With a count of FLOOD, the items are empty. */
  many(path: FieldPath, count: number): Buffer {
    return this.#within(path, (field) => {
      const isDelimited = isText(field) || field.message !== undefined;
      const content = field.message === undefined ? Buffer.from("/a") : this.#ordinary(field.message, true);
      const item = isDelimited
        ? delimited(field, count === FLOOD ? Buffer.alloc(0) : content)
        : varint(field, 1);
      return Buffer.alloc(count * item.length, item);
    });
  }

  #within([field, ...rest]: FieldPath, encode: (field: DescField) => Buffer): Buffer {
    if (field === undefined) throw new Error("the path is empty");
    const large = rest.length === 0 ? encode(field) : delimited(field, this.#within(rest, encode));
    return Buffer.concat([this.#ordinary(field.parent, false), large]);
  }

  /**
   * Returns the fields that a message needs so that it is not rejected before its large field is processed.
   */
  #ordinary(type: DescMessage, choosesOperation: boolean): Buffer {
    const fields = type.fields.flatMap((field) => {
      if (field.fieldKind === "list") return [];
      // Start deletes at /b, since a range from /a to a long end key would delete the test data.
      if (this.#readsSubtree && field.name === "key" && type.name === "DeleteRangeRequest")
        return [delimited(field, Buffer.from("/b"))];
      if (isText(field) && /^(?:path|key)$/.test(field.name)) return [delimited(field, Buffer.from("/a"))];
      if (isText(field) && /^(?:name|user|role)$/.test(field.name))
        return [delimited(field, Buffer.from("a"))];
      if (field.name === "lease" && field.oneof === undefined) return [varint(field, this.#lease)];
      if (field.name === "range_end" && this.#readsSubtree && !type.name.startsWith("Delete"))
        return [delimited(field, Buffer.from("/a0"))];
      if (field.name === "sequence") return [varint(field, 1)];
      if (field.name === "version" && field.oneof !== undefined) return [varint(field, 1)];
      if (field.name === "hello") return [delimited(field, Buffer.alloc(0))];
      const isRead =
        choosesOperation && field.message !== undefined && /^(?:get|request_range)$/.test(field.name);
      return isRead ? [delimited(field, this.#ordinary(field.message, false))] : [];
    });
    return Buffer.concat(fields);
  }
}

function delimited({ number }: DescField, content: Buffer): Buffer {
  const head = new BinaryWriter().tag(number, WireType.LengthDelimited).uint32(content.length).finish();
  return Buffer.concat([head, content]);
}

function varint({ number }: DescField, value: number): Buffer {
  return Buffer.from(new BinaryWriter().tag(number, WireType.Varint).int64(value).finish());
}
