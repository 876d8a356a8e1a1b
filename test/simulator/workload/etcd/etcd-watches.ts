import {
  type Event,
  Event_EventType as EventType,
  WatchCreateRequest_FilterType as Filter,
  Watch,
  type WatchResponse,
} from "#proto/etcd";
import type { WatchEventSeen } from "../../observation.ts";
import type { ClientContext } from "../client.ts";
import { bytesOf, EtcdClient, entryOf, prefixOf, revisionOf } from "./etcd-client.ts";

const watched = [
  { path: "/r", recursive: true },
  { path: "/r/a", recursive: false },
  { path: "/l", recursive: true },
] as const;

/** Milliseconds after which a client tries another node, if its watch has not been created. */
const CREATED_MAX_MS = 1_000;
/** Delay before reopening a watch stream. Also the interval for checking whether the run is ending. */
const PAUSE_MS = 100;
/** Mean milliseconds for which a watch stays open. */
const WATCH_MS = 3_000;
/** Probability, per poll, of requesting a progress notification, and of moving the watch to another node. */
const REQUESTS_PROGRESS_CHANCE = 0.1;
const MOVES_CHANCE = 0.03;

/** Opens etcd watches that start at the current, a past or a future revision. */
export async function runEtcdWatches(context: ClientContext): Promise<void> {
  const { random, stopping, ending, sleep } = context;
  const etcd = new EtcdClient(context);
  while (!stopping()) {
    const watch = new ResumingWatch(context, etcd);
    const untilMs = performance.now() + random.exponential(WATCH_MS);
    while (!watch.isOver && !stopping() && performance.now() < untilMs) {
      await sleep(PAUSE_MS);
      if (random.chance(REQUESTS_PROGRESS_CHANCE)) watch.requestProgress();
      if (random.chance(MOVES_CHANCE)) watch.move();
    }
    // The watch stays open: by the end of the run it must have delivered everything.
    if (ending()) return;
    watch.end(undefined);
  }
  etcd.close();
}

/** A watch that resumes on a new stream after the last revision it received, like a clientv3 watch. */
class ResumingWatch {
  isOver = false;
  readonly #context: ClientContext;
  readonly #etcd: EtcdClient;
  readonly #id: number;
  readonly #request;
  /** The next revision to deliver; 0 until a watch without a start revision has been created. */
  #next: number;
  #stream;
  #creationTimer: NodeJS.Timeout | undefined;

  constructor(context: ClientContext, etcd: EtcdClient) {
    const { recorder, random } = context;
    this.#context = context;
    this.#etcd = etcd;
    this.#id = recorder.nextWatch();
    const { path, recursive } = random.pick(watched);
    const fromRevision = random.chance(0.6)
      ? Math.max(1, recorder.revisionSeen + random.integer(-10, 20))
      : undefined;
    const previous = random.chance(0.5);
    const only = random.chance(0.2) ? random.pick(["put", "delete"] as const) : undefined;
    this.#next = fromRevision ?? 0;
    this.#request = {
      ...(recursive ? prefixOf(path) : { key: bytesOf(path) }),
      prevKv: previous,
      progressNotify: random.chance(0.5),
      filters: only === undefined ? [] : [only === "put" ? Filter.NODELETE : Filter.NOPUT],
    };
    recorder.tell({
      kind: "watchOpened",
      watch: this.#id,
      path,
      recursive,
      initial: false,
      fromRevision,
      previous,
      events: only === undefined ? undefined : [only],
      relist: false,
      knownPaths: undefined,
      eager: true,
    });
    this.#stream = this.#open();
  }

  requestProgress(): void {
    this.#stream.send({ requestUnion: { case: "progressRequest", value: {} } });
  }

  /** Resumes the watch on another node. */
  move(): void {
    this.#stream.cancel();
  }

  /** Ends the watch. `code` is the error code, or undefined if the client cancelled it. */
  end(code: string | undefined): void {
    if (this.isOver) return;
    this.isOver = true;
    this.#stream.cancel();
    this.#context.recorder.tell({ kind: "watchEnded", watch: this.#id, code });
  }

  #open() {
    const stream = this.#etcd.stream(Watch.method.watch, (response) => this.#receive(response));
    const value = { ...this.#request, startRevision: BigInt(this.#next) };
    stream.send({ requestUnion: { case: "createRequest", value } });
    this.#creationTimer = setTimeout(() => stream.cancel(), CREATED_MAX_MS);
    void stream.ended.then(async () => {
      clearTimeout(this.#creationTimer);
      await this.#context.sleep(PAUSE_MS);
      if (!this.isOver) this.#stream = this.#open();
    });
    return stream;
  }

  #receive(response: WatchResponse): void {
    const { recorder } = this.#context;
    const revision = revisionOf(response);
    const events = response.events.flatMap(eventOf);
    const last = events.at(-1);
    if (response.canceled) {
      if (response.compactRevision > 0n) this.end("COMPACTED");
      else this.move();
    } else if (response.created) {
      clearTimeout(this.#creationTimer);
      if (this.#next === 0) this.#next = revision + 1;
    } else if (last === undefined) {
      recorder.tell({ kind: "watchProgress", watch: this.#id, revision });
      this.#next = revision + 1;
    } else {
      recorder.tell({ kind: "watchDelivered", watch: this.#id, events });
      this.#next = last.revision + 1;
    }
  }
}

function eventOf({ type, kv, prevKv }: Event): WatchEventSeen[] {
  if (kv === undefined) return [];
  const entry = entryOf(kv);
  const isPut = type === EventType.PUT;
  return [
    {
      kind: isPut ? "put" : "delete",
      path: entry.path,
      entry: isPut ? entry : undefined,
      previous: prevKv && entryOf(prevKv),
      revision: entry.modRevision,
      initial: false,
      synthesized: false,
    },
  ];
}
