import { create, fromJson, toBinary } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { KeepAliveRequestSchema, PutRequestSchema, TxnRequestSchema } from "#proto";
import { apiBounds } from "../bounds.ts";
import { hasTooManyFields, hasTooManyJsonFields } from "./field-limit.ts";

const max = apiBounds.requestFieldsMax;

it("the request field limit counts unknown fields", () => {
  const times = (count: number) => Buffer.alloc(2 * count, Buffer.from([0x78, 0x00]));
  expect([max, max + 1].map((count) => hasTooManyFields(TxnRequestSchema, times(count)))).toEqual([
    false,
    true,
  ]);
});

const put = { put: { path: "/a", value: "x".repeat(32) } };
const list = (length, item) => Array.from({ length }, () => item);
const longest = apiBounds.requestListMax;

it.each([
  [
    "the longest lists",
    { compares: list(longest, {}), then: list(longest, put), otherwise: list(longest, put) },
    false,
  ],
  ["a longer list", { then: list(longest + 1, put) }, true],
  ["too many items in nested lists", { then: list(25, { txn: { compares: list(longest, {}) } }) }, true],
])("judges a transaction with %s alike in both encodings", (_, json, isRefused) => {
  const bytes = toBinary(TxnRequestSchema, fromJson(TxnRequestSchema, json));
  expect([hasTooManyFields(TxnRequestSchema, bytes), hasTooManyJsonFields(json)]).toEqual([
    isRefused,
    isRefused,
  ]);
});

it("counts the numbers of a packed list, and not the bytes of a value", () => {
  const length = [(max % 128) + 128, ((max >>> 7) % 128) + 128, max >>> 14];
  const packed = Buffer.concat([Buffer.from([0x0a, ...length]), Buffer.alloc(max, 1)]);
  expect(hasTooManyFields(KeepAliveRequestSchema, packed)).toBe(true);
  const put = create(PutRequestSchema, { value: new Uint8Array(2 * max) });
  expect(hasTooManyFields(PutRequestSchema, toBinary(PutRequestSchema, put))).toBe(false);
});
