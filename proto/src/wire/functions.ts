import type { Message } from "@bufbuild/protobuf";
import type { WireReader } from "./reader.ts";
import type { WireWriter } from "./writer.ts";

/** The generated functions of a message type. */
export interface WireFunctions {
  readonly write: (writer: WireWriter, message: never) => void;
  readonly read: (reader: WireReader, end: number) => Message;
}
