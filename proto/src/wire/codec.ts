import { type DescMessage, fromBinary, type Message, type MessageShape, toBinary } from "@bufbuild/protobuf";
import { wireFunctions } from "../gen/wire-functions.ts";
import type { WireFunctions } from "./functions.ts";
import { WireReader } from "./reader.ts";
import { WireWriter } from "./writer.ts";
import type { Written } from "./written.ts";

/** Encodes and decodes messages of one type. */
export interface Codec<Shape extends Message> {
  /** Throws the protobuf library's error if the message cannot be encoded. */
  readonly encode: (message: Written<Shape>) => Buffer;
  /**
   * Like `encode`, but the bytes are valid only until the next message of any type is encoded, so copy them
   * at once.
   */
  readonly lend: (message: Written<Shape>) => Buffer;
  /** Bytes fields are views of the input. Throws the protobuf library's error for malformed input. */
  readonly decode: (bytes: Buffer) => Shape;
}

const writer = new WireWriter();

/**
 * Returns the codec of a message type. Quorate's own types use generated functions, which match the protobuf
 * library but are much faster. Other types, and messages that the generated functions cannot handle, fall
 * back to the library.
 */
export function codecOf<Desc extends DescMessage>(
  desc: Desc,
  functions: Readonly<Record<string, WireFunctions>> = wireFunctions,
): Codec<MessageShape<Desc>> {
  const generated = functions[desc.typeName];
  const encodeAny = (message: Written<MessageShape<Desc>>): Buffer => {
    const bytes = toBinary(desc, message as MessageShape<Desc>);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  };
  if (generated === undefined) {
    return { encode: encodeAny, lend: encodeAny, decode: (bytes) => fromBinary(desc, bytes) };
  }
  const { write, read } = generated;
  const lend = (message: Written<MessageShape<Desc>>): Buffer => {
    writer.restart();
    try {
      write(writer, message as never);
      return writer.written();
    } catch {
      // Fall back to the protobuf library, which either encodes the message or throws a descriptive error.
      return encodeAny(message);
    }
  };
  return {
    encode: (message) => Buffer.from(lend(message)),
    lend,
    decode: (bytes) => {
      try {
        return read(new WireReader(bytes), bytes.length) as MessageShape<Desc>;
      } catch {
        return fromBinary(desc, bytes);
      }
    },
  };
}
