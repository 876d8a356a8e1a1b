import type { JsonObject } from "@bufbuild/protobuf";
import { eachLimited } from "@quorate/common/recipes/each-limited";
import { claimOf, parseLane, QueuePaths, queueDirectories } from "@quorate/common/recipes/message-queues";
import type { Reader } from "./console-client.js";
import { findDirectories, nameOf } from "./directories.js";
import { textIn } from "./json-request.js";

/** Maximum number of lanes (subdirectories of messages) counted per queue. */
const LANES_MAX = 200;
/** Maximum claim lookups per response, and messages to check per lane. Receivers claim from the front. */
const LOOKED_MAX = 2_000;
const LANE_LOOKED_MAX = 500;

const namesOnly = { keysOnly: true, uncounted: true };

/** A directory and its child count. */
interface Counted {
  readonly name: string;
  readonly children: number;
}

/**
 * Finds the message queues below `path`, and how many messages each has: the SDK keeps them in the lanes
 * below QUEUE/messages, and those that failed too often below QUEUE/dead. Only names and counts are read,
 * never a message.
 */
export function queues(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const looks = { left: LOOKED_MAX };
  return findDirectories(textIn(request.path, "path"), reader, async (path, children) => {
    if (!children.every(({ name }) => Object.hasOwn(queueDirectories, name))) return undefined;
    const paths = new QueuePaths(path);
    const { children: parts } = await countedIn(path, reader);
    const dead = parts.find(({ name }) => name === queueDirectories.dead)?.children ?? 0;
    const { children: lanes, more } = await countedIn(paths.messages, reader);
    const counted = lanes.flatMap((lane) => countedLane(lane) ?? []);
    const sum = (isDelayed: boolean): number =>
      counted.reduce((all, lane) => all + (lane.isDelayed === isDelayed ? lane.messages : 0), 0);
    let received = 0;
    for (const { name, isDelayed } of counted) {
      if (!isDelayed) received += await receivedIn(`${paths.messages}/${name}`, looks, reader);
    }
    return { path, waiting: sum(false), received, delayed: sum(true), dead, more };
  });
}

/**
 * Counts the messages of a lane that a consumer has claimed. Listing leases would not work, since users see
 * only their own.
 */
async function receivedIn(lane: string, looks: { left: number }, reader: Reader): Promise<number> {
  if (looks.left <= 0) return 0;
  const { nodes } = await reader.list(lane, { ...namesOnly, limit: LANE_LOOKED_MAX });
  const tried = nodes.filter(({ childCount }) => childCount > 0);
  looks.left -= 1 + tried.length;
  const claims = await eachLimited(tried, ({ path }) =>
    reader.list(claimOf(path), { ...namesOnly, limit: 1 }),
  );
  return claims.filter((claim) => claim.nodes.length > 0).length;
}

/** The message count of a queue's lane; undefined if the child is not a lane. */
function countedLane({
  name,
  children,
}: Counted): { name: string; messages: number; isDelayed: boolean } | undefined {
  const lane = parseLane(name);
  if (lane === undefined || children === 0) return undefined;
  return { name, messages: children, isDelayed: lane.dueMs > Date.now() };
}

async function countedIn(path: string, reader: Reader): Promise<{ children: Counted[]; more: boolean }> {
  const { nodes, more } = await reader.list(path, { keysOnly: true, limit: LANES_MAX });
  const children = nodes.map((node) => ({
    name: nameOf(node.path),
    children: node.childCount,
  }));
  return { children, more };
}
