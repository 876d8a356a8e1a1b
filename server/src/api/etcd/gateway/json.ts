import {
  type DescMessage,
  fromBinary,
  fromJson,
  type JsonValue,
  type Message,
  toJson,
} from "@bufbuild/protobuf";
import { status } from "@grpc/grpc-js";
import type { Codec, Written } from "#proto";
import { etcdCodecOf } from "#proto/etcd";
import { hasTooManyJsonFields } from "../../grpc/field-limit.ts";
import { EtcdError, etcdError } from "../errors.ts";

const codecs = new Map<DescMessage, Codec<Message>>();

function codecFor(desc: DescMessage): Codec<Message> {
  const known = codecs.get(desc);
  if (known !== undefined) return known;
  const codec = etcdCodecOf(desc);
  codecs.set(desc, codec);
  return codec;
}

/** A response in protobuf's JSON, with the names of the fields as etcd's gateway has them. */
export function responseJson(desc: DescMessage, response: Written<Message>): JsonValue {
  return toJson(desc, fromBinary(desc, codecFor(desc).lend(response)), { useProtoFieldName: true });
}

/** @throws EtcdError if the text is not a valid message of this type. */
export function requestOf(desc: DescMessage, text: string): Message {
  try {
    const json = text.trim() === "" ? {} : (JSON.parse(text) as JsonValue);
    if (!hasTooManyJsonFields(json)) return fromJson(desc, json, { ignoreUnknownFields: true });
  } catch (thrown) {
    throw new EtcdError(status.INVALID_ARGUMENT, thrown instanceof Error ? thrown.message : String(thrown));
  }
  throw etcdError("requestTooLarge");
}

/** Splits chunked text into JSON documents, which are separated only by optional whitespace. */
export class Documents {
  #text = "";
  #at = 0;
  #depth = 0;
  #isInString = false;

  /** The buffered length of the incomplete document. */
  get length(): number {
    return this.#text.length;
  }

  /** Appends a chunk of input and returns the JSON documents that are now complete. */
  add(piece: string): string[] {
    this.#text += piece;
    const found: string[] = [];
    for (; this.#at < this.#text.length; this.#at += 1) {
      const character = this.#text[this.#at];
      if (this.#isInString) {
        if (character === "\\") this.#at += 1;
        else if (character === '"') this.#isInString = false;
      } else if (character === '"') this.#isInString = true;
      else if (character === "{") this.#depth += 1;
      else if (character === "}") {
        this.#depth -= 1;
        if (this.#depth > 0) continue;
        found.push(this.#text.slice(0, this.#at + 1));
        this.#text = this.#text.slice(this.#at + 1);
        this.#at = -1;
        this.#depth = 0;
      }
    }
    return found;
  }
}
