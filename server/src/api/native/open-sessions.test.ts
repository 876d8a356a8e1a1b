import { expect, it } from "vitest";
import { OpenSessions } from "./open-sessions.ts";

it("waiting for sessions ends when the last one closes or the timeout expires", async () => {
  const sessions = new OpenSessions();
  await sessions.gone(60_000);
  sessions.opened();
  sessions.opened();
  let gone = false;
  const waiting = sessions.gone(60_000).then(() => {
    gone = true;
  });
  sessions.closed();
  await Promise.resolve();
  expect(gone).toBe(false);
  sessions.closed();
  await waiting;
  sessions.opened();
  await sessions.gone(1);
});

it("tracks a session's client address, even if it reconnects before the old stream closes", () => {
  const sessions = new OpenSessions();
  sessions.joined(7, "a:1");
  sessions.joined(7, "a:2");
  sessions.left(7, "a:1");
  expect([sessions.addressOf(7), sessions.addressOf(8)]).toEqual(["a:2", ""]);
  sessions.left(7, "a:2");
  expect(sessions.addressOf(7)).toBe("");
});

it("counts a session once, however many streams its client has opened", () => {
  const sessions = new OpenSessions();
  for (const address of ["a:1", "a:2"]) {
    sessions.opened();
    sessions.joined(7, address);
  }
  sessions.opened();
  expect([sessions.count, sessions.attached]).toEqual([3, 1]);
});
