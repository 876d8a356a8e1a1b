import { pino } from "pino";
import { beforeEach, expect, it, vi } from "vitest";
import type { SettledBatch } from "../../node/requests/proposals.ts";
import { put, range } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { operationCalls } from "../calls.ts";
import { unlimited } from "../limits/limiters.ts";
import type { RequestInfo } from "../operation-request.ts";
import { type Origin, RequestClient } from "../origin.ts";
import { RequestLog } from "./request-log.ts";

const { put: putCall, get: getCall } = operationCalls;
const originFor = (user: string, numbers: Partial<Origin> = {}): Origin => ({
  client: new RequestClient({ user }, "", unlimited),
  ...numbers,
});
const anna = originFor("anna", { sessionId: 7, sequence: 9 });
const aPut: RequestInfo = { call: putCall, request: put("/a"), origin: anna };
const refused = "OVERLOADED";

let lines: Record<string, unknown>[];
let batch: SettledBatch | undefined;
let slow: RequestLog;

beforeEach(() => {
  vi.useFakeTimers();
  lines = [];
  batch = undefined;
  const sink = { write: (line: string) => void lines.push(JSON.parse(line)) };
  const logger = pino({ base: null, timestamp: false, formatters: { level: (level) => ({ level }) } }, sink);
  slow = new RequestLog({ thresholdMs: 100, logger, settling: () => batch });
  return () => vi.useRealTimers();
});

it("logs a slow request with its caller and the stages in which it waited", () => {
  const beganMs = performance.now();
  const parent = { traceparent: "00-ab-cd-01", tracestate: "" };
  const wrote = { ...aPut, origin: { ...anna, parent } };
  const read: RequestInfo = { call: getCall, request: range("/b"), origin: originFor("") };
  vi.advanceTimersByTime(99);
  slow.ended(read, refused, beganMs, performance.now());
  vi.advanceTimersByTime(201);
  slow.timeRead(() => {
    vi.advanceTimersByTime(5);
    slow.ended(read, refused, beganMs, performance.now());
  });
  batch = { proposedMs: beganMs + 10, applyingMs: beganMs + 290 };
  slow.ended(wrote, refused, beganMs, performance.now());
  const slowly = { level: "warn", msg: "a request was slow" };
  expect(lines).toEqual([
    {
      operation: "get",
      path: "/b",
      code: "OVERLOADED",
      tookMs: 305,
      stagesMs: { confirm: 300, read: 5 },
      ...slowly,
    },
    {
      operation: "put",
      path: "/a",
      session: 7,
      request: 9,
      user: "anna",
      trace: "ab",
      code: "OVERLOADED",
      tookMs: 305,
      stagesMs: { queue: 10, commit: 280, apply: 15 },
      ...slowly,
    },
  ]);
});

it("logs an internal error with its stack and the request's caller", () => {
  slow.defect(new Error("two and two is five"), aPut);
  expect(lines).toEqual([
    {
      level: "error",
      operation: "put",
      session: 7,
      request: 9,
      user: "anna",
      err: expect.objectContaining({ stack: expect.stringContaining("request-log.test.ts") }),
      msg: "a request failed with an internal server error",
    },
  ]);
});

it("logs a limited number of requests per second, and counts the suppressed ones", () => {
  const beganMs = performance.now();
  const put = { ...aPut, origin: originFor("") };
  vi.advanceTimersByTime(200);
  for (let i = 0; i < operationBounds.requestsLoggedMax + 5; i += 1) {
    slow.ended(put, refused, beganMs, performance.now());
  }
  expect(lines).toHaveLength(operationBounds.requestsLoggedMax);
  vi.advanceTimersByTime(1_000);
  slow.ended(put, refused, beganMs, performance.now());
  expect(lines.at(-2)).toEqual({
    level: "warn",
    count: 5,
    msg: "more requests were slow or failed with an internal error",
  });
  expect(lines).toHaveLength(operationBounds.requestsLoggedMax + 2);
});
