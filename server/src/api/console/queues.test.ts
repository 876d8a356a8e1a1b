import { expect, it } from "vitest";
import { QueuePaths } from "#common/recipes/message-queues";
import { configurations } from "./configurations.ts";
import { finderOf } from "./finder.test-support.ts";
import { queues } from "./queues.ts";
import { entryAt } from "./reader.test-support.ts";

const named = (directory, revision) => `${directory}/${String(revision).padStart(16, "0")}`;
const finder = (paths) => finderOf(paths.map((path) => entryAt(path)));

it("counts a queue with more lanes than a page, and a queue below it", async () => {
  const mail = new QueuePaths("/mail");
  const later = (dueMs) => named(mail.laterLane({ dueMs, priority: 0, deliveries: 0, interruptions: 0 }), 1);
  const paths = [
    ...Array.from({ length: 1_200 }, (_, at) => later(Date.now() + 3_600_000 + at)),
    ...[later(1), named(mail.readyLane(0), 2), named(mail.readyLane(0), 3)],
    named(`${named(mail.readyLane(0), 3)}/claim`, 4),
    mail.deadLetter(named(mail.readyLane(0), 5)),
    named(new QueuePaths("/mail/urgent").readyLane(0), 6),
    ...["/mail/note", "/i18n/messages", "/chat/room1/messages/1"],
  ];
  expect(await queues(finder(paths))).toEqual([
    { path: "/mail", ready: 2, taken: 1, delayed: 1_200, dead: 1, more: false },
    { path: "/mail/urgent", ready: 1, taken: 0, delayed: 0, dead: 0, more: false },
  ]);
});

it("finds a configuration below another", async () => {
  const found = await configurations(finder(["/shop/.versions/after-1", "/shop/a", "/shop/eu/.schema/json"]));
  expect(found).toMatchObject([
    { path: "/shop", hasSchema: false, documents: [{ path: "/shop/a" }] },
    { path: "/shop/eu", hasSchema: true },
  ]);
});

it("leaves out a configuration that the user may list but not read, and says so", async () => {
  const entries = ["/own/.versions/after-1", "/secret/.versions/after-1"].map((path) => entryAt(path));
  const limited = finderOf(entries, { may: (right, { key }) => right === "list" || key === "/own" });
  expect([await configurations(limited), limited.isAll]).toMatchObject([[{ path: "/own" }], false]);
});
