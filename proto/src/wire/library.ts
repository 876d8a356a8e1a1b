// The protobuf library for the command line's bundle, which knows only the names of message types: see
// scripts/lazy-descriptors.mjs.
import {
  createRegistry,
  type DescFile,
  type DescMessage,
  type Message,
  fromBinary as read,
  toBinary as write,
} from "@bufbuild/protobuf";
import * as etcd from "../etcd.ts";
import * as native from "../index.ts";

const types = createRegistry(
  ...[...Object.values(native), ...Object.values(etcd)].filter(
    (each): each is DescFile => typeof each === "object" && "kind" in each && each.kind === "file",
  ),
);

function described({ typeName }: Pick<DescMessage, "typeName">): DescMessage {
  const type = types.getMessage(typeName);
  if (type === undefined) throw new Error(`there is no message ${typeName}`);
  return type;
}

export function toBinary(type: Pick<DescMessage, "typeName">, message: Message): Uint8Array {
  return write(described(type), message);
}

export function fromBinary(type: Pick<DescMessage, "typeName">, bytes: Uint8Array): Message {
  return read(described(type), bytes);
}
