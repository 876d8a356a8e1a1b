import { type MessageLocation, messageOfClaim, type QueuePaths } from "#common/recipes/message-queues";
import type { ClusterClock } from "../../cluster/cluster-clock.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

/**
 * The minimum and maximum number of unclaimed messages that one scan finds, so that receivers can claim
 * different ones.
 */
const FREE_MIN = 32;
const FREE_MAX = 1_024;

/** The sizes of a scan's pages after the first, in keys. A message that is being processed has three keys. */
const PAGE_NODES_MIN = 128;
const PAGE_NODES_MAX = 4_096;

/** The keys that the first page has beyond those that the last scan needed: enough for four further claims. */
const SPARE_NODES = 12;

/** The messages that can be delivered. */
interface ScanResult {
  /** The unclaimed messages, in delivery order. */
  readonly free: readonly MessageLocation[];
  /** Changes after this revision may have been missed. */
  readonly revision: number;
  /** When the next delayed message is due; Infinity if there is none. */
  readonly dueMs: number;
}

/** The inputs of a queue scan. */
export interface ScanContext {
  readonly client: RecipeClient;
  readonly paths: QueuePaths;
  readonly clock: ClusterClock;
  readonly signal: AbortSignal;
}

/** Finds the messages of a queue that a receiver can claim. */
export class MessageScanner {
  readonly #later = new LaneScanner("later");
  readonly #ready = new LaneScanner("ready");

  /** Finds the first unclaimed messages that are due. `wanted` is clamped between FREE_MIN and FREE_MAX. */
  async findUnclaimed(queue: ScanContext, wanted: number): Promise<ScanResult> {
    const count = Math.min(FREE_MAX, Math.max(FREE_MIN, wanted));
    const [later, ready] = await Promise.all([
      this.#later.scan(queue, count),
      this.#ready.scan(queue, count),
    ]);
    const free = [...later.free, ...ready.free].sort((a, b) => b.priority - a.priority);
    return { free, revision: Math.min(later.revision, ready.revision), dueMs: later.dueMs };
  }
}

/** Scans either the delayed and retried messages, or the ready ones. */
class LaneScanner {
  readonly #lanes: "later" | "ready";
  /** The keys that the last scan looked at. The next one usually needs as many. */
  #neededNodes = 0;

  constructor(lanes: "later" | "ready") {
    this.#lanes = lanes;
  }

  /** Reads up to `count` unclaimed messages, and stops at the first that is not due. */
  async scan({ client, paths, clock, signal }: ScanContext, count: number): Promise<ScanResult> {
    const free: MessageLocation[] = [];
    const options = { recursive: true, keysOnly: true, signal } as const;
    let after = this.#lanes === "ready" ? paths.ready : undefined;
    let seen: number | undefined;
    let nowMs: number | undefined;
    // Ready messages may arrive in a burst, whereas most queues have no later ones that are due.
    const expected = this.#lanes === "ready" ? Math.max(count, this.#neededNodes) : this.#neededNodes;
    let limit = Math.min(PAGE_NODES_MAX, expected + SPARE_NODES);
    this.#neededNodes = 0;
    for (;;) {
      const { nodes, more, revision } = await client.list(paths.messages, { ...options, limit, after });
      seen ??= revision;
      for (const { path } of nodes) {
        if (this.#lanes === "later" && path > paths.ready)
          return { free, revision: seen, dueMs: Number.POSITIVE_INFINITY };
        this.#neededNodes += 1;
        // A receiver's claim key sorts directly after its message.
        if (messageOfClaim(path) === free.at(-1)?.path && free.length > 0) free.pop();
        const place = paths.place(path);
        if (place === undefined) continue;
        // Fetch the cluster's time only if a delayed message is found.
        if (place.dueMs > 0) nowMs ??= await clock.now();
        if (place.dueMs > (nowMs ?? 0) || free.length > count)
          return { free: free.slice(0, count), revision: seen, dueMs: place.dueMs };
        free.push(place);
      }
      if (!more) return { free, revision: seen, dueMs: Number.POSITIVE_INFINITY };
      after = nodes.at(-1)?.path ?? after;
      // Claimed messages come first and may be numerous, so the page size grows.
      limit = Math.min(PAGE_NODES_MAX, Math.max(PAGE_NODES_MIN, 2 * limit));
    }
  }
}
