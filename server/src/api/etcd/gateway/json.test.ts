import { expect, it } from "vitest";
import { PutRequestSchema, RangeRequestSchema, RangeResponseSchema } from "#proto/etcd";
import { Documents, requestOf, responseJson } from "./json.ts";

it("splits chunked input into JSON documents", () => {
  const text = '{"a":{"b":"}\\"{"}} \n{}{"c":1}';
  for (let length = 1; length <= text.length; length += 1) {
    const documents = new Documents();
    const found: string[] = [];
    for (let at = 0; at < text.length; at += length)
      found.push(...documents.add(text.slice(at, at + length)));
    expect(found.map((document) => JSON.parse(document))).toEqual([{ a: { b: '}"{' } }, {}, { c: 1 }]);
  }
});

it("JSON requests accept numbers as strings and enums by name or number, and ignore unknown fields", () => {
  const read = requestOf(
    RangeRequestSchema,
    '{"key":"YQ==","limit":"2","revision":3,"sort_order":"DESCEND","sortTarget":2,"new":1}',
  );
  expect(read).toMatchObject({ limit: 2n, revision: 3n, sortOrder: 2, sortTarget: 2 });
  expect(requestOf(PutRequestSchema, "")).toMatchObject({ lease: 0n });
  expect(() => requestOf(PutRequestSchema, "[")).toThrow();
});

it("JSON responses use the field names of etcd's gateway and omit zero values", () => {
  const kv = {
    $typeName: "mvccpb.KeyValue",
    key: "a",
    createRevision: 2,
    modRevision: 3,
    version: 1,
  } as const;
  const answer = {
    $typeName: "etcdserverpb.RangeResponse",
    kvs: [{ ...kv, value: "", lease: 0 }],
    more: false,
    count: 1,
  } as const;
  expect(responseJson(RangeResponseSchema, answer)).toEqual({
    kvs: [{ key: "YQ==", create_revision: "2", mod_revision: "3", version: "1" }],
    count: "1",
  });
});
