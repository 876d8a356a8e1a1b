import { expect, it } from "vitest";
import { QueuePaths } from "#common/recipes/message-queues";
import { sequentialPath } from "../../kv/sequential-path.ts";
import { MessageScanner } from "./message-scanner.ts";

const paths = new QueuePaths("/q");

/** Scans a queue of 1,000 ready messages, of which the first `claimed` are being processed. */
function scannerOf(claimed: number) {
  const messages = Array.from({ length: 1_000 }, (_, at) => sequentialPath(paths.readyLane(0), at + 1));
  const keys = messages.flatMap((path, at) =>
    at < claimed ? [path, sequentialPath(`${path}/claim`, 5_000), `${path}/deliveries`] : [path],
  );
  const scanner = new MessageScanner();
  return async () => {
    const cost = { lists: 0, keys: 0 };
    const list = async (_path, { after = "", limit }) => {
      const rest = keys.filter((path) => path > after);
      const nodes = rest.slice(0, limit).map((path) => ({ path }));
      cost.lists += 1;
      cost.keys += nodes.length;
      return { nodes, more: rest.length > limit, revision: 5_000 };
    };
    const { free } = await scanner.findUnclaimed({ client: { list }, paths }, 1);
    expect(free.map(({ path }) => path)).toEqual(messages.slice(claimed, claimed + 32));
    return cost;
  };
}

it("reads few keys beyond the messages that it returns", async () => {
  const { lists, keys } = await scannerOf(0)();
  expect(lists).toBe(2);
  expect(keys).toBeLessThan(64);
});

it("passes many claimed messages with one page, once it has met them", async () => {
  const scan = scannerOf(200);
  await scan();
  expect((await scan()).lists).toBe(2);
});
