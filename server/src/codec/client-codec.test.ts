import { levelOf } from "@quorate/common/feature-levels";
import { expect, it } from "vitest";
import { downgradeCommand, formatOf } from "./command-format.js";

it("omits a session's client description from the log until every member supports it", () => {
  const plain = { kind: "grant", ttlMs: 1_000, lease: 0, session: true } as const;
  const body = { ...plain, client: { host: "web-3", pid: 7, application: "billing" } };
  const command = { body, fence: undefined, sessionId: 0, sequence: 0, lowestPending: 0 };
  expect(formatOf(body)).toBe(levelOf("clientInfo"));
  expect(downgradeCommand(command, () => true)?.body).toEqual(body);
  expect(downgradeCommand(command, (format) => format < levelOf("clientInfo"))?.body).toEqual(plain);
});
