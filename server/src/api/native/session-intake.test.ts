import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { bounds } from "../../bounds.js";
import { SessionIntake } from "./session-intake.js";

const half = bounds.sessionQueuedBytesMax / 2;

it("pauses a stream at its backlog limit, and resumes it at half of that", () => {
  const stream = new PassThrough();
  const intake = new SessionIntake(stream);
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
  const intake = new SessionIntake(stream);
  intake.pause();
  intake.added(10, true);
  intake.resume();
  expect(stream.isPaused()).toBe(true);
  intake.removed(10, 0);
  expect(stream.isPaused()).toBe(false);
});

it("reports how long the latest write was queued, until the backlog is gone", () => {
  const intake = new SessionIntake({ pause: () => undefined, resume: () => undefined });
  intake.added(2, false);
  intake.removed(1, 700.5);
  expect([intake.reportQueuedMs(), intake.reportQueuedMs()]).toEqual([700, 700]);
  intake.removed(1, 900);
  expect([intake.reportQueuedMs(), intake.reportQueuedMs()]).toEqual([900, 0]);
});
