import type { JsonObject } from "@bufbuild/protobuf";
import { QueuePaths, queueOfKey } from "#common/recipes/message-queues";
import { countMessages, type ListQueuePage } from "#common/recipes/queue-count";
import type { Finder } from "./finder.ts";

/** The keys in one page. */
const PAGE_KEYS = 1_000;
/** The pages that one response reads beyond the first of each queue. A full queue has about a hundred. */
const FURTHER_PAGES_MAX = 200;

/** Finds the message queues, and counts their messages by name. `more` marks counts that stopped early. */
export async function queues(finder: Finder): Promise<JsonObject[]> {
  const found = await finder.find(queueOfKey, "list");
  let furtherPages = 0;
  const mayContinue = (): boolean => ++furtherPages <= FURTHER_PAGES_MAX;
  return await finder.each(found, async (path) => {
    const list: ListQueuePage = (page) =>
      finder.store.list(path, { ...page, keysOnly: true, recursive: true, limit: PAGE_KEYS });
    const messages = await countMessages(new QueuePaths(path), list, Date.now, mayContinue);
    return { path, ...messages.count, more: !messages.isAll };
  });
}
