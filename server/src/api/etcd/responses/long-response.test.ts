import { create, equals, fromBinary, fromJson, type JsonValue, type Message } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import type { Written } from "#proto";
import { RequestOpSchema, TxnRequestSchema, TxnResponseSchema } from "#proto/etcd";
import type { Entry, Steps, TxnResult } from "../../../state-machine/index.ts";
import { buildTxnResponse } from "../kv/transactions.ts";
import { LongResponse } from "./long-response.ts";
import { emitJson, emitProtobuf, encodeResponse } from "./long-writing.ts";
import { sortInSteps } from "./sorting.ts";

const header = {
  $typeName: "etcdserverpb.ResponseHeader",
  clusterId: 1,
  memberId: 2,
  revision: 3,
  raftTerm: 4,
} as const;

function entriesOf(count: number, value = "1"): Entry[] {
  return Array.from({ length: count }, (_, at) => ({
    key: `/a/${String(at).padStart(6, "0")}`,
    value,
    createRevision: 1,
    modRevision: at + 1,
    version: 1,
    lease: 0,
  }));
}

/** Runs `steps` to completion and counts them. */
function counted<Done>(steps: Steps<Done>): readonly [Done, number] {
  for (let count = 1; ; count += 1) {
    const step = steps.next();
    if (step.done) return [step.value, count];
  }
}

const range = (count: number, value?: string) => ({
  kind: "range" as const,
  revision: 3,
  entries: entriesOf(count, value).map((entry) => ({ key: entry.key, entry, childCount: 0 })),
  more: false,
  count,
});

/** The response to a transaction with these results: two ranges, and a transaction with one. */
function answerTo(first: TxnResult["results"][number], second = range(2)): Written<Message> | LongResponse {
  const asked = create(RequestOpSchema, { request: { case: "requestRange", value: {} } });
  const inner = create(RequestOpSchema, { request: { case: "requestTxn", value: { success: [asked] } } });
  const outer = create(TxnRequestSchema, { success: [asked, asked, inner] });
  const nested = { kind: "txn", succeeded: true, revision: 3, results: [first] } as const;
  const result = { kind: "txn", succeeded: true, revision: 3, results: [first, second, nested] } as const;
  return counted(buildTxnResponse(outer, result, header))[0];
}

it("a response encoded in slices equals one encoded at once, in protobuf and JSON", () => {
  const short = answerTo(range(900));
  const long = answerTo(range(2_500));
  expect([short instanceof LongResponse, long instanceof LongResponse]).toEqual([false, true]);
  const [bytes, steps] = counted(encodeResponse(long as LongResponse, emitProtobuf));
  expect(steps).toBeGreaterThan(6);
  const message = fromBinary(TxnResponseSchema, bytes);
  const counts = message.responses.map(({ response }) =>
    response.case === "responseRange" ? response.value.kvs.length : response.case,
  );
  expect(counts).toEqual([2_500, 2, "responseTxn"]);
  const json = JSON.parse(
    counted(encodeResponse(answerTo(range(2_500)) as LongResponse, emitJson))[0].toString(),
  ) as JsonValue;
  expect(equals(TxnResponseSchema, fromJson(TxnResponseSchema, json), message)).toBe(true);
});

it("a transaction with many small results is encoded in slices", () => {
  const value = "x".repeat(700_000);
  expect(answerTo(range(1, value)) instanceof LongResponse).toBe(false);
  expect(answerTo(range(1, value), range(1, value)) instanceof LongResponse).toBe(true);
});

it("sorting a long list in steps gives the same order as a plain sort", () => {
  const items = Array.from({ length: 20_000 }, (_, at) => ({ at, by: (at * 7_919) % 1_000 }));
  const compare = (left: { by: number }, right: { by: number }): number => left.by - right.by;
  const [sorted, steps] = counted(sortInSteps([...items], compare));
  expect(sorted).toEqual([...items].sort(compare));
  expect(steps).toBeGreaterThan(10);
});
