import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { JsonObject } from "@bufbuild/protobuf";
import { afterAll, beforeAll, expect, it } from "vitest";
import { auditRecords } from "./audit-records.ts";

let folder: string;
let log: string;

const record = (at: number): string =>
  `${JSON.stringify({ time: `t${at}`, user: at % 2 === 0 ? "ann" : "bob", subjects: [`/k/${at}`], pad: "ä".repeat(500) })}\n`;
const records = (from: number, to: number): string =>
  Array.from({ length: to - from }, (_, at) => record(from + at)).join("");

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-audit-"));
  log = join(folder, "audit.log");
  writeFileSync(`${log}.1`, records(0, 600));
  writeFileSync(log, `${records(600, 1_000)}{"time":"to`);
});

afterAll(() => rmSync(folder, { recursive: true }));

async function times(filter: JsonObject): Promise<unknown[]> {
  const found: unknown[] = [];
  for (let next: JsonObject = {}; ;) {
    const answer = await auditRecords(log, { filter, ...next });
    found.push(...(answer.records as JsonObject[]).map(({ time }) => time));
    if (answer.next === undefined) return found;
    next = answer.next as JsonObject;
  }
}

it("reads each audit record once, newest first, across rotated files", async () => {
  expect(await times({})).toEqual(Array.from({ length: 1_000 }, (_, at) => `t${999 - at}`));
});

it("filters audit records by field contents", async () => {
  expect(await times({ user: "ANN", subjects: "/k/99" })).toEqual(["t998", "t996", "t994", "t992", "t990"]);
  expect(await times({ user: "carl" })).toEqual([]);
});

it("reports that the node has no audit file", async () => {
  expect(await auditRecords("", {})).toEqual({ kept: false, records: [] });
});
