import { expect, it } from "vitest";
import { asUnderstood, CLIENT_INFO_FORMAT, formatOf } from "./command-format.js";

it("omits a session's client until every member stores it", () => {
  const plain = { kind: "grant", ttlMs: 1_000, lease: 0, session: true } as const;
  const body = { ...plain, client: { host: "web-3", pid: 7, application: "billing" } };
  const command = { body, fence: undefined, sessionId: 0, sequence: 0, lowestPending: 0 };
  expect(formatOf(body)).toBe(CLIENT_INFO_FORMAT);
  expect(asUnderstood(command, () => true)?.body).toEqual(body);
  expect(asUnderstood(command, (format) => format < CLIENT_INFO_FORMAT)?.body).toEqual(plain);
});
