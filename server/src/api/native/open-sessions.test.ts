import { expect, it } from "vitest";
import { OpenSessions } from "./open-sessions.js";

it("lets whoever waits go once the last session is closed, or after its patience", async () => {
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

it("knows where the client of a session is, also when it came back before it was missed", () => {
  const sessions = new OpenSessions();
  sessions.joined(7, "a:1");
  sessions.joined(7, "a:2");
  sessions.left(7, "a:1");
  expect([sessions.addressOf(7), sessions.addressOf(8)]).toEqual(["a:2", ""]);
  sessions.left(7, "a:2");
  expect(sessions.addressOf(7)).toBe("");
});
