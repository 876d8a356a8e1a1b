import { create, type DescMessage, type Message } from "@bufbuild/protobuf";
import type { Written } from "#proto";
import { etcdCodecOf } from "#proto/etcd";
import type { Steps } from "../../../state-machine/index.ts";
import { fieldPrefix, lengthOf } from "../../grpc/encoded-message.ts";
import { responseJson } from "../gateway/json.ts";
import type { LongResponse, Slice } from "./long-response.ts";

/** Number of bytes copied per step, which takes about a millisecond. */
const COPIED_BYTES = 4_194_304;

/** Encodes a long response in steps, in the encoding `form`. */
export function* encodeResponse(response: LongResponse, form: Form): Steps<Buffer> {
  const pieces = yield* collectPieces(response, form);
  const joined = Buffer.allocUnsafeSlow(lengthOf(pieces));
  let at = 0;
  let copied = 0;
  for (const piece of pieces) {
    at += piece.copy(joined, at);
    copied += piece.length;
    if (copied < COPIED_BYTES) continue;
    copied = 0;
    yield;
  }
  return joined;
}

/** An encoding of long responses. Each step passes about one slice to `emit`, in pieces. */
export type Form = (response: LongResponse, emit: (piece: Buffer) => void) => Steps<void>;

function* collectPieces(response: LongResponse, form: Form): Steps<Buffer[]> {
  const pieces: Buffer[] = [];
  yield* form(response, (piece) => pieces.push(piece));
  return pieces;
}

/** Computes a response's encoded length in bytes, discarding the encoded data. */
export function* measureResponse(response: LongResponse, form: Form): Steps<number> {
  let length = 0;
  // Encoding may load values, which only a scheduled step is allowed to do.
  yield;
  yield* form(response, (piece) => {
    length += piece.length;
  });
  return length;
}

/**
 * A nested response is prefixed with its length. The length is cached, so that the encoded bytes need not be
 * kept.
 */
const innerLengths = new WeakMap<LongResponse, number>();

/** The protobuf encoding. It relies on concatenated messages merging their repeated fields. */
export const emitProtobuf: Form = function* ({ desc, head, list, slices }, emit) {
  const codec = etcdCodecOf(desc);
  emit(codec.encode(head));
  for (const slice of slices) {
    if ("nested" in slice) {
      const length = innerLengths.get(slice.nested) ?? (yield* measureResponse(slice.nested, emitProtobuf));
      innerLengths.set(slice.nested, length);
      const opening = fieldPrefix(slice.desc, slice.field, length);
      emit(fieldPrefix(desc, list, opening.length + length));
      emit(opening);
      yield* emitProtobuf(slice.nested, emit);
    } else emit(codec.encode(onlyList(desc, list, slice)));
    yield;
  }
};

/** The JSON encoding of the gateway. */
export const emitJson: Form = function* ({ desc, head, list, slices }, emit) {
  const name = nameOf(desc, list);
  const begun = JSON.stringify(responseJson(desc, head)).slice(0, -1);
  emit(Buffer.from(`${begun}${begun === "{" ? "" : ","}"${name}":[`));
  let comma = "";
  for (const slice of slices) {
    if ("nested" in slice) {
      emit(Buffer.from(`${comma}{"${nameOf(slice.desc, slice.field)}":`));
      yield* emitJson(slice.nested, emit);
      emit(Buffer.from("}"));
    } else {
      const items = Reflect.get(Object(responseJson(desc, onlyList(desc, list, slice))), name);
      emit(Buffer.from(comma + JSON.stringify(items).slice(1, -1)));
    }
    comma = ",";
    yield;
  }
  emit(Buffer.from("]}"));
};

function onlyList(desc: DescMessage, list: string, items: Slice): Written<Message> {
  return { ...create(desc), [list]: items };
}

function nameOf({ field }: DescMessage, localName: string): string {
  return field[localName]?.name ?? localName;
}
