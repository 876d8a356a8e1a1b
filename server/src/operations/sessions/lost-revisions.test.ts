import { pino } from "pino";
import { expect, it } from "vitest";
import { LostRevisions } from "./lost-revisions.ts";

it("names the lost revision in a field, and keeps the text by which the SDK of 0.8.0 knows the loss", () => {
  const lost = new LostRevisions(pino({ level: "silent" }));
  const empty = { revision: 0, historyId: "0123456789abcdef" };
  expect(lost.problemOf(empty, 0)).toBeUndefined();
  expect(lost.problemOf(empty, 7)).toMatchObject({
    code: "HISTORY_CHANGED",
    revision: 7,
    message: expect.stringContaining("the cluster has lost acknowledged writes"),
  });
});
