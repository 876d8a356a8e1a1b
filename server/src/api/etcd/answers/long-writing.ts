import { create, type DescMessage, type Message } from "@bufbuild/protobuf";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import type { Written } from "@quorate/proto";
import { etcdCodecOf } from "@quorate/proto/etcd";
import type { Steps } from "../../../state-machine/index.js";
import { answerJson } from "../gateway/json.js";
import type { LongAnswer, Slice } from "./long-answer.js";

/** Bytes copied at once: about a millisecond. */
const COPIED_BYTES = 4_194_304;

/** Makes the bytes of a long answer in steps. A form says how a message is written. */
export function* writing(answer: LongAnswer, form: Form): Steps<Buffer> {
  const pieces = yield* form(answer);
  const whole = Buffer.allocUnsafeSlow(lengthOf(pieces));
  let at = 0;
  let copied = 0;
  for (const piece of pieces) {
    at += piece.copy(whole, at);
    copied += piece.length;
    if (copied < COPIED_BYTES) continue;
    copied = 0;
    yield;
  }
  return whole;
}

/** How an answer is written, in pieces. */
export type Form = (answer: LongAnswer) => Steps<Buffer[]>;

/** In protobuf's wire format, in which the lists of messages that follow each other are one. */
export function* inProtobuf({ desc, head, list, slices }: LongAnswer): Steps<Buffer[]> {
  const codec = etcdCodecOf(desc);
  const pieces: Buffer[] = [codec.encode(head)];
  for (const slice of slices) {
    if ("answer" in slice) {
      const inner = yield* inProtobuf(slice.answer);
      const opening = beginning(slice.desc, slice.field, lengthOf(inner));
      pieces.push(beginning(desc, list, opening.length + lengthOf(inner)), opening);
      for (const piece of inner) pieces.push(piece);
    } else pieces.push(codec.encode(onlyList(desc, list, slice)));
    yield;
  }
  return pieces;
}

/** As the gateway's clients read it. */
export function* inJson({ desc, head, list, slices }: LongAnswer): Steps<Buffer[]> {
  const name = nameOf(desc, list);
  const begun = JSON.stringify(answerJson(desc, head)).slice(0, -1);
  const pieces: Buffer[] = [Buffer.from(`${begun}${begun === "{" ? "" : ","}"${name}":[`)];
  let comma = "";
  for (const slice of slices) {
    if ("answer" in slice) {
      pieces.push(Buffer.from(`${comma}{"${nameOf(slice.desc, slice.field)}":`));
      for (const piece of yield* inJson(slice.answer)) pieces.push(piece);
      pieces.push(Buffer.from("}"));
    } else {
      const items = Reflect.get(Object(answerJson(desc, onlyList(desc, list, slice))), name);
      pieces.push(Buffer.from(comma + JSON.stringify(items).slice(1, -1)));
    }
    comma = ",";
    yield;
  }
  pieces.push(Buffer.from("]}"));
  return pieces;
}

/** The same as a line of a stream. */
export function* inJsonLine(answer: LongAnswer): Steps<Buffer[]> {
  return [Buffer.from('{"result":'), ...(yield* inJson(answer)), Buffer.from("}\n")];
}

function onlyList(desc: DescMessage, list: string, items: Slice): Written<Message> {
  return { ...create(desc), [list]: items };
}

function nameOf({ field }: DescMessage, localName: string): string {
  return field[localName]?.name ?? localName;
}

/** The tag and the length of a message in a field. */
function beginning({ field }: DescMessage, localName: string, length: number): Buffer {
  const number = field[localName]?.number ?? 0;
  return Buffer.from(new BinaryWriter().tag(number, WireType.LengthDelimited).uint32(length).finish());
}

function lengthOf(pieces: readonly Buffer[]): number {
  return pieces.reduce((sum, { length }) => sum + length, 0);
}
