import { create, toBinary } from "@bufbuild/protobuf";
import { KeepAliveRequestSchema, PutRequestSchema, TxnRequestSchema } from "@quorate/proto";
import { expect, it } from "vitest";
import { apiBounds } from "../bounds.js";
import { hasTooManyFields } from "./field-limit.js";

const max = apiBounds.requestFieldsMax;

it.each([
  ["empty list items", [0x0a, 0x00]],
  ["unknown fields", [0x78, 0x00]],
])("the request field limit counts %s", (_, field) => {
  const times = (count: number) => Buffer.alloc(2 * count, Buffer.from(field));
  expect([max, max + 1].map((count) => hasTooManyFields(TxnRequestSchema, times(count)))).toEqual([
    false,
    true,
  ]);
});

it("counts the numbers of a packed list, and not the bytes of a value", () => {
  const length = [(max % 128) + 128, ((max >>> 7) % 128) + 128, max >>> 14];
  const packed = Buffer.concat([Buffer.from([0x0a, ...length]), Buffer.alloc(max, 1)]);
  expect(hasTooManyFields(KeepAliveRequestSchema, packed)).toBe(true);
  const put = create(PutRequestSchema, { value: new Uint8Array(2 * max) });
  expect(hasTooManyFields(PutRequestSchema, toBinary(PutRequestSchema, put))).toBe(false);
});
