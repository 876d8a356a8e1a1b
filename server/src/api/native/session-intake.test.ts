import { PassThrough } from "node:stream";
import { expect, it, vi } from "vitest";
import { apiBounds } from "../bounds.ts";
import { SessionIntake } from "./session-intake.ts";

const half = apiBounds.sessionQueuedBytesMax / 2;

it("pauses a stream at its backlog limit, and resumes it at half of that", () => {
  const stream = new PassThrough();
  const intake = new SessionIntake(stream, vi.fn());
  intake.added(half, false);
  expect(stream.isPaused()).toBe(false);
  intake.added(half, false);
  intake.removed(half - 1, 0);
  expect(stream.isPaused()).toBe(true);
  intake.removed(1, 0);
  expect(stream.isPaused()).toBe(false);
});

it("keeps a stream paused until both its backlog and its unsent responses have drained", () => {
  const stream = new PassThrough();
  const intake = new SessionIntake(stream, vi.fn());
  intake.pause();
  intake.added(10, true);
  intake.resume();
  expect(stream.isPaused()).toBe(true);
  intake.removed(10, 0);
  expect(stream.isPaused()).toBe(false);
});

it("reports how long the latest write was queued, until the backlog is gone", () => {
  const intake = new SessionIntake({ pause: () => undefined, resume: () => undefined }, vi.fn());
  intake.added(2, false);
  intake.removed(1, 700.5);
  expect([intake.reportQueuedMs(), intake.reportQueuedMs()]).toEqual([700, 700]);
  intake.removed(1, 900);
  expect([intake.reportQueuedMs(), intake.reportQueuedMs()]).toEqual([900, 0]);
});

it("does not renew the session of a stream that is paused only because its client does not read", () => {
  const renew = vi.fn();
  const intake = new SessionIntake(new PassThrough(), renew);
  intake.pause();
  intake.added(10, false);
  intake.removed(10, 0);
  expect(renew).not.toHaveBeenCalled();
});
