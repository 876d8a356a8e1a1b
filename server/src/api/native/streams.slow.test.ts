import { once } from "node:events";
import { connect } from "node:http2";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  Client,
  type ClientDuplexStream,
  credentials,
  Server,
  ServerCredentials,
  type StatusObject,
  status,
} from "@grpc/grpc-js";
import { pino } from "pino";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import {
  ErrorCode,
  grpcServiceDefinition,
  type SessionReply,
  type SessionRequest,
  SessionRequestSchema,
  SessionService,
  type WatchReply,
  type WatchRequest,
  WatchRequestSchema,
  WatchService,
  wireErrorCode,
} from "#proto";
import { eventually, eventuallyPasses } from "../../../../test/eventually.ts";
import { bounds } from "../../bounds.ts";
import { nodeBounds } from "../../node/bounds.ts";
import { noQuorum } from "../../node/failure.ts";
import { HeldHistory } from "../../node/maintenance/held-history.ts";
import type { Done } from "../../node/requests/proposals.ts";
import type { ReadCallback } from "../../node/requests/reads.ts";
import { WatchHub } from "../../node/watches/watch-hub.ts";
import { Callers } from "../../operations/auth/callers.ts";
import { Guard } from "../../operations/auth/guard.ts";
import { operationBounds } from "../../operations/bounds.ts";
import { partialNode } from "../../operations/node.test-support.ts";
import { Operations } from "../../operations/operations.ts";
import { LostRevisions } from "../../operations/sessions/lost-revisions.ts";
import {
  authKey,
  authValue,
  type Command,
  type CommandBody,
  finish,
  type Range,
} from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { apiBounds } from "../bounds.ts";
import * as directWrites from "../grpc/direct-writes.ts";
import { Heartbeats } from "./heartbeats.ts";
import type { OpenSessions } from "./open-sessions.ts";
import { addSessionService } from "./session-service.ts";
import { addWatchService } from "./watch-service.ts";

const MIB = 1_048_576;
/**
 * Maximum 1 MiB values in flight to a client that does not read: the server's limit plus the client's gRPC
 * buffer.
 */
const UNREAD_MAX = bounds.streamUnsentBytesMax / MIB + 20;

/** A stub node for the streams. Tests write to its state machine directly, without a log. */
class StubNode {
  readonly state = new TestMachine();
  readonly watches: WatchHub;
  readonly name = "n1";
  readonly freshness = { isCaughtUp: true };
  readonly leaderEndpoint = "";
  readonly memberEndpoints: readonly string[] = [];
  /** The number of values read. */
  valuesRead = 0;
  /** If set, reads queue here, as without a quorum. Otherwise they complete immediately. */
  waiting: ReadCallback[] | undefined;
  hasLeaderContact = false;
  readonly machine = this.state.machine;
  readonly heldHistory = new HeldHistory();

  constructor() {
    const { machine } = this;
    this.watches = new WatchHub({
      get revision() {
        return machine.revision;
      },
      isApplied: true,
      compactedRevision: 0,
      changesFrom: (revision, limit, seq) => machine.changeLog.from(revision, limit, seq),
      previousOf: () => undefined,
    });
    const read = machine.read.bind(machine);
    machine.read = (range: Range) => {
      const result = read(range);
      if (result.kind === "range") this.valuesRead += result.entries.length;
      return result;
    };
  }

  read(fresh: ReadCallback): void {
    if (this.waiting === undefined) fresh();
    else this.waiting.push(fresh);
  }

  readAt(_revision: number, _waitMs: number, fresh: ReadCallback): void {
    this.read(fresh);
  }

  afterApply(read: ReadCallback): void {
    read();
  }

  /** The submitted commands that open and close sessions. */
  readonly submitted: { readonly body: CommandBody; readonly done: Done }[] = [];
  /** Whether submitted commands complete immediately. */
  grants = true;

  submit({ body }: Command, done: Done): void {
    this.submitted.push({ body, done });
    if (this.grants) done({ kind: "grant", lease: 1, ttlMs: 10_000 });
  }

  renewLeases(): void {
    throw new Error("nothing is renewed here");
  }

  onStop(): () => void {
    return () => undefined;
  }

  onLeadershipChange(): () => void {
    return () => undefined;
  }

  /** Puts `count` keys of 1 MiB below "/d". */
  fill(count: number): void {
    for (let i = 0; i < count; i++) this.state.run({ ...put(`/d/${i}`), value: new Uint8Array(MIB) });
  }
}

let node: StubNode;
let server: Server;
let client: Client;
let port: number;
let streamWatches: () => number;
let sessions: OpenSessions;
let callers: Callers;
let limits: { userRequestsPerSecondMax: number; userRequestsInFlightMax: number };

beforeEach(async () => {
  vi.spyOn(bounds, "unreadBytesMax", "get").mockReturnValue(64 * MIB);
  node = new StubNode();
  server = new Server();
  limits = { userRequestsPerSecondMax: 0, userRequestsInFlightMax: 150 };
  callers = new Callers(node, { limits });
  const operations = new Operations(partialNode(node));
  const heartbeats = new Heartbeats(
    () => Promise.resolve(),
    () => 1,
  );
  streamWatches = addWatchService(server, operations, new Guard(callers, node), heartbeats).watchesMax;
  sessions = addSessionService(
    server,
    Object.assign(node, { status: { role: "follower" as const } }),
    operations,
    callers,
    new LostRevisions(pino({ enabled: false })),
    heartbeats,
  );
  port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) => {
      if (error === null) resolve(bound);
      else reject(error);
    });
  });
  client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), {
    "grpc.max_receive_message_length": bounds.grpcMessageBytesMax,
  });
});

afterEach(() => {
  vi.restoreAllMocks();
  client.close();
  server.forceShutdown();
});

function openWatches(): ClientDuplexStream<WatchRequest, WatchReply> {
  const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(WatchService).watch;
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  call.on("error", () => undefined);
  return call;
}

function request(init: NonNullable<MessageInitShape<typeof WatchRequestSchema>["request"]>): WatchRequest {
  return create(WatchRequestSchema, { request: init });
}

function creation(watchId: bigint, path: string, initial = false): WatchRequest {
  return request({ case: "create", value: { watchId, path, recursive: true, initial } });
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Waits until `measure` stops increasing. */
async function settled(measure: () => number): Promise<number> {
  for (let before = measure(), quiet = 0; ;) {
    await pause(20);
    quiet = measure() === before ? quiet + 1 : 0;
    before = measure();
    if (quiet === 10) return before;
  }
}

it("withholds progress only from lock holders while the node is not current", async () => {
  const { key: path } = node.state.run(put("/a", "", { sequential: true, lease: node.state.session() }));
  Array.from(node.watches.dispatch(node.state.applied.changes));
  const call = openWatches();
  const replies: WatchReply[] = [];
  call.on("data", (reply) => replies.push(reply));
  const idsOf = (kind: string) =>
    replies.filter(({ reply }) => reply.case === kind).map(({ watchId }) => Number(watchId));
  const watches = [
    { watchId: 1n, heartbeats: false },
    { watchId: 2n, heartbeats: true, notifyAcquired: true },
    { watchId: 3n, heartbeats: false },
    { watchId: 4n, heartbeats: true },
    { watchId: 5n },
  ];
  for (const watch of watches)
    call.write(request({ case: "create", value: { path, progress: true, ...watch } }));
  await eventuallyPasses(() => expect([idsOf("created").length, idsOf("acquired")]).toEqual([5, [2]]));
  await pause(apiBounds.holderProgressAgeMs + 100);
  replies.length = 0;
  node.waiting = [];
  node.watches.tick(performance.now() + nodeBounds.watchProgressIntervalMs);
  call.write(request({ case: "cancel", value: { watchId: 3n } }));
  await eventuallyPasses(() => expect(idsOf("ended")).toEqual([3]));
  expect(idsOf("progress")).toEqual([4, 5]);
  node.waiting = undefined;
  await eventuallyPasses(() => expect(idsOf("progress")).toEqual([4, 5, 1, 2]));
});

it("reports the largest watch count among the open streams", async () => {
  const [one, two] = [openWatches(), openWatches()];
  one.write(creation(1n, "/a"));
  for (const id of [1n, 2n, 3n]) two.write(creation(id, "/a"));
  await eventuallyPasses(() => expect(streamWatches()).toBe(3));
  two.end();
  await eventuallyPasses(() => expect(streamWatches()).toBe(1));
  one.end();
});

it("replies sent to several clients in one iteration are not mixed up", async () => {
  const names = ["a", "b", "c"];
  const told = new Map<string, string>();
  let begun = 0;
  const calls = names.map((name) => {
    const call = openWatches();
    call.on("data", ({ reply }: WatchReply) => {
      if (reply.case === "created") begun += 1;
      if (reply.case !== "events") return;
      told.set(
        name,
        reply.value.events.map(({ entry }) => Buffer.from(entry?.value ?? []).toString()).join(),
      );
    });
    call.write(creation(1n, `/d/${name}`));
    return call;
  });
  await eventually(() => begun === names.length);
  for (const name of names) {
    node.state.run(put(`/d/${name}`, name.repeat(100)));
    finish(node.watches.dispatch(node.state.applied.changes));
  }
  await eventually(() => told.size === names.length);
  expect([...told].sort()).toEqual(names.map((name) => [name, name.repeat(100)]));
  for (const call of calls) call.cancel();
});

describe("a watch stream", () => {
  it("a watch id can be created, cancelled and created again in quick succession", async () => {
    node.waiting = [];
    const replies: WatchReply[] = [];
    const call = openWatches();
    call.on("data", (reply: WatchReply) => replies.push(reply));
    call.write(creation(1n, "/first"));
    call.write(request({ case: "cancel", value: { watchId: 1n } }));
    call.write(creation(1n, "/second"));
    await eventually(() => node.waiting?.length === 2);
    for (const fresh of node.waiting) fresh();
    await eventually(() => replies.length === 2);
    expect(replies.map(({ reply }) => reply.case)).toEqual(["ended", "created"]);
    expect(node.watches.count).toBe(1);
    node.state.run(put("/first/a"));
    finish(node.watches.dispatch(node.state.applied.changes));
    node.state.run(put("/second/a"));
    finish(node.watches.dispatch(node.state.applied.changes));
    await eventually(() => replies.length === 3);
    expect(replies.at(-1)?.reply).toMatchObject({
      case: "events",
      value: { events: [{ entry: { path: "/second/a" } }] },
    });
    call.cancel();
  });

  it("a watch reads initial entries only as fast as its client consumes them, and delivers all", async () => {
    node.fill(20);
    const entries = new Map<bigint, number>();
    const whole = new Set<bigint>();
    const call = openWatches();
    call.on("data", ({ watchId, reply }: WatchReply) => {
      if (reply.case !== "initial") return;
      entries.set(watchId, (entries.get(watchId) ?? 0) + reply.value.entries.length);
      if (!reply.value.more) whole.add(watchId);
    });
    call.pause();
    for (const watchId of [1n, 2n, 3n]) call.write(creation(watchId, "/d", true));
    await eventually(() => node.valuesRead > 0);
    // Each page fetches 16 values and uses one.
    expect((await settled(() => node.valuesRead)) / 16).toBeLessThanOrEqual(UNREAD_MAX);
    call.resume();
    await eventually(() => whole.size === 3);
    expect([...entries.values()]).toEqual([20, 20, 20]);
    call.cancel();
  });

  it("yields to the event loop between the initial pages of many simultaneous watches", async () => {
    const STREAMS = 10;
    node.state.run(put("/d/a"));
    node.waiting = [];
    const calls = Array.from({ length: STREAMS }, openWatches);
    let begun = 0;
    for (const call of calls) {
      call.on("data", ({ reply }: WatchReply) => (begun += reply.case === "initial" ? 1 : 0));
      call.write(creation(1n, "/d", true));
    }
    await eventually(() => node.waiting?.length === STREAMS);
    // Each page uses half of one iteration's read budget.
    const realNow = performance.now.bind(performance);
    vi.spyOn(performance, "now").mockImplementation(
      () => realNow() + (node.valuesRead * bounds.readsTurnMs) / 2,
    );
    for (const fresh of node.waiting) fresh();
    await new Promise((resolve) => setImmediate(resolve));
    expect(node.valuesRead).toBeGreaterThan(0);
    expect(node.valuesRead).toBeLessThanOrEqual(2);
    await eventually(() => begun === STREAMS);
    for (const call of calls) call.cancel();
  });

  it("rejects a watch that names another history, or any history before the node knows its own", async () => {
    node.state.run(put("/d/a"));
    const replies: WatchReply[] = [];
    const call = openWatches();
    call.on("data", (reply: WatchReply) => replies.push(reply));
    const from = (watchId: bigint, historyId: string): WatchRequest =>
      request({ case: "create", value: { watchId, path: "/d", recursive: true, historyId } });
    call.write(from(1n, "aa"));
    await eventually(() => replies.length === 1);
    node.state.run({ kind: "historyId", id: "aa" });
    call.write(from(2n, "bb"));
    call.write(from(3n, "aa"));
    await eventually(() => replies.length === 3);
    const codes = replies.map(({ reply }) =>
      reply.case === "ended" ? wireErrorCode(reply.value.error?.code ?? 0) : reply.case,
    );
    expect(codes).toEqual(["UNAVAILABLE", "HISTORY_CHANGED", "created"]);
    expect(replies[2]?.historyId).toBe("aa");
    node.state.run(put("/d/b"));
    finish(node.watches.dispatch(node.state.applied.changes));
    await eventually(() => replies.length === 4);
    expect(replies[3]).toMatchObject({ watchId: 3n, historyId: "aa" });
    call.cancel();
  });

  it("identical events of several watches share one reply if the client supports it", async () => {
    const replies: WatchReply[] = [];
    const call = openWatches();
    call.on("data", (reply: WatchReply) => replies.push(reply));
    const watches = [
      { path: "/d/a" },
      { path: "/d/a", previous: true, sharedReplies: true },
      { path: "/d/a", sharedReplies: true },
      { path: "/d/a", sharedReplies: true },
      { path: "/d", recursive: true, sharedReplies: true },
      { path: "/d/b", sharedReplies: true },
    ];
    for (const [at, watch] of watches.entries()) {
      call.write(request({ case: "create", value: { watchId: BigInt(at + 1), ...watch } }));
    }
    await eventually(() => replies.length === watches.length);
    node.state.run(put("/d/a"));
    finish(node.watches.dispatch(node.state.applied.changes));
    await eventually(() => replies.length >= watches.length + 3);
    const told = replies.slice(watches.length).map(({ watchId, alsoFor }) => [watchId, ...alsoFor]);
    expect(told).toEqual([[1n], [2n], [3n, 4n, 5n]]);
    // A cancelled watch receives its pending events before the cancellation.
    node.state.run(put("/d/a"));
    finish(node.watches.dispatch(node.state.applied.changes));
    call.write(request({ case: "cancel", value: { watchId: 4n } }));
    await eventually(() => replies.length === watches.length + 7);
    const repliesToWatch = replies.filter(({ watchId, alsoFor }) => watchId === 4n || alsoFor.includes(4n));
    expect(repliesToWatch.map(({ reply }) => reply.case)).toEqual(["created", "events", "events", "ended"]);
    call.cancel();
  });

  it("a watch that resumes from a known revision starts immediately if the node is in contact with the leader", async () => {
    node.state.run({ kind: "historyId", id: "aa" });
    node.state.run(put("/d/a"));
    node.waiting = [];
    const replies: WatchReply[] = [];
    const call = openWatches();
    call.on("data", (reply: WatchReply) => replies.push(reply));
    const from = (watchId: bigint, startRevision: bigint): WatchRequest =>
      request({ case: "create", value: { watchId, path: "/d/a", startRevision } });
    call.write(from(1n, 1n));
    await eventually(() => node.waiting?.length === 1);
    node.hasLeaderContact = true;
    // One watch starts at a revision that this node has not reached, and another at the current revision.
    for (const [watchId, start] of [
      [2n, 1n],
      [3n, 2n],
      [4n, 3n],
      [5n, 0n],
    ] as const) {
      call.write(from(watchId, start));
    }
    await eventually(() => node.waiting?.length === 3 && replies.length === 3);
    expect(replies.map(({ watchId, reply }) => `${watchId} ${reply.case}`).sort()).toEqual([
      "2 created",
      "2 events",
      "3 created",
    ]);
    call.cancel();
  });

  it("a watch of an empty store has no initial entries, and receives the first change once", async () => {
    node.waiting = [];
    const replies: WatchReply[] = [];
    const call = openWatches();
    call.on("data", (reply: WatchReply) => replies.push(reply));
    call.write(creation(1n, "/d", true));
    await eventually(() => node.waiting?.length === 1);
    // The write lands between the creation response and the first page, where revision 0 must not mean
    // "current".
    for (const fresh of node.waiting) fresh();
    node.state.run(put("/d/a"));
    finish(node.watches.dispatch(node.state.applied.changes));
    await eventually(() => replies.length === 3);
    expect(replies.map(({ reply }) => [reply.case, reply.value])).toMatchObject([
      ["created", { revision: 0n }],
      ["initial", { entries: [], revision: 0n, more: false }],
      ["events", { events: [{ entry: { path: "/d/a" } }], revision: 1n }],
    ]);
    call.cancel();
  });

  it("an anonymous watch receives no changes made after authentication is enabled", async () => {
    const replies: WatchReply[] = [];
    const call = openWatches();
    const ended = new Promise<StatusObject>((resolve) => call.once("status", resolve));
    call.on("data", (reply: WatchReply) => replies.push(reply));
    call.write(creation(1n, "/d"));
    await eventually(() => replies.length === 1);
    node.state.enableAuth("root");
    node.state.by("root", put("/d/a"));
    finish(node.watches.dispatch(node.state.applied.changes));
    expect((await ended).metadata.get("quorate-error")).toEqual(["UNAUTHENTICATED"]);
    expect(replies.map(({ reply }) => reply.case)).toEqual(["created"]);
  });

  it("rechecks watch permissions only when the caller's permissions have changed", async () => {
    vi.spyOn(operationBounds, "authPollMs", "get").mockReturnValue(1);
    node.state.enableAuth("root");
    const looks = vi.spyOn(callers, "problemOf").mockReturnValue(undefined);
    const held = vi.spyOn(node.machine.auth, "checkScope").mockReturnValue(undefined);
    const call = openWatches();
    let begun = 0;
    call.on("data", () => (begun += 1));
    for (const id of [1n, 2n, 3n]) call.write(creation(id, "/d"));
    await eventually(() => begun === 3);
    const looked = async (): Promise<number> => {
      const before = looks.mock.calls.length;
      await eventually(() => looks.mock.calls.length > before + 1);
      return held.mock.calls.length;
    };
    const before = await looked();
    expect(await looked()).toBe(before);
    node.state.by(
      "root",
      put(authKey("role", "none"), authValue<"role">({ administrator: false, rules: [] })),
    );
    expect(await looked()).toBe(before + 3);
    call.cancel();
  });

  it("rejects an unauthorized watch even without a quorum to confirm the permissions", async () => {
    vi.spyOn(operationBounds, "authPollMs", "get").mockReturnValue(1);
    node.state.enableAuth("root");
    const looks = vi.spyOn(callers, "problemOf").mockReturnValue(undefined);
    const replies: WatchReply[] = [];
    const call = openWatches();
    call.on("data", (reply: WatchReply) => replies.push(reply));
    node.waiting = [];
    for (const id of [1n, 2n]) {
      // Wait until the periodic permission check has run several times.
      await eventually(() => looks.mock.calls.length > 5);
      looks.mockClear();
      call.write(creation(id, "/d"));
      await eventually(() => replies.length === Number(id));
    }
    expect(replies.map(({ reply }) => reply.case === "ended" && reply.value.error?.code)).toEqual([
      ErrorCode.PERMISSION_DENIED,
      ErrorCode.PERMISSION_DENIED,
    ]);
    call.cancel();
  });

  it("delivers a revision that is larger than any message", async () => {
    const replies: WatchReply[] = [];
    const call = openWatches();
    call.on("data", (reply: WatchReply) => replies.push(reply));
    node.fill(20);
    call.write(
      request({ case: "create", value: { watchId: 1n, path: "/d", recursive: true, previous: true } }),
    );
    await eventually(() => replies.length === 1);
    node.state.run({ kind: "delete", key: "/d", end: undefined, subtree: true, returnPrevious: false });
    finish(node.watches.dispatch(node.state.applied.changes));
    await eventually(() => {
      const last = replies.at(-1)?.reply;
      return last?.case === "events" && !last.value.more;
    });
    const events = replies.flatMap(({ reply }) => (reply.case === "events" ? reply.value.events : []));
    expect(events.map(({ previous }) => previous?.value.length)).toEqual(Array(20).fill(MIB));
    call.cancel();
  });
});

it("limits the watches per stream, and accepts another when one ends", async () => {
  vi.spyOn(bounds, "watchesPerStreamMax", "get").mockReturnValue(2);
  const replies: [bigint, string | undefined, (ErrorCode | undefined)?][] = [];
  const call = openWatches();
  call.on("data", ({ watchId, reply }: WatchReply) => {
    if (reply.case === "ended") replies.push([watchId, reply.case, reply.value.error?.code]);
    else replies.push([watchId, reply.case]);
  });
  for (const watchId of [1n, 2n, 3n]) call.write(creation(watchId, "/d"));
  await eventually(() => replies.length === 3);
  expect(replies[2]).toEqual([3n, "ended", ErrorCode.OVERLOADED]);
  call.write(request({ case: "cancel", value: { watchId: 1n } }));
  call.write(creation(3n, "/d"));
  await eventually(() => replies.length === 5);
  expect(replies.slice(3)).toEqual([
    [1n, "ended", ErrorCode.CANCELLED],
    [3n, "created"],
  ]);
  expect(node.watches.count).toBe(2);
  call.cancel();
});

it("the rate limit applies to new sessions and watches with initial entries, but not to resumed ones", async () => {
  limits.userRequestsPerSecondMax = 1;
  const COUNT = 20;
  const ends: bigint[] = [];
  const begun: bigint[] = [];
  const watches = openWatches();
  watches.on("data", ({ watchId, reply }: WatchReply) => {
    if (reply.case === "created") begun.push(watchId);
    if (reply.case === "ended" && reply.value.error?.code === ErrorCode.OVERLOADED) ends.push(watchId);
  });
  for (let id = 1; id <= COUNT; id += 1) {
    watches.write(creation(BigInt(id), "/d", true));
    watches.write(creation(BigInt(COUNT + id), "/d"));
  }
  await eventually(() => ends.length + begun.length === 2 * COUNT);
  expect(ends.length).toBeGreaterThan(0);
  expect(ends.every((id) => id <= COUNT)).toBe(true);
  watches.cancel();

  const opened = node.submitted.length;
  const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
  const calls = Array.from({ length: COUNT }, () => {
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    call.write(create(SessionRequestSchema, { hello: {} }));
    return new Promise<boolean>((resolve) => {
      call.once("data", () => resolve(true));
      call.once("error", () => resolve(false));
    }).finally(() => call.cancel());
  });
  expect(await Promise.all(calls)).toContain(false);
  expect(node.submitted.length - opened).toBeLessThan(COUNT);
});

describe("a watch stream whose client does not read", () => {
  it("does not affect other streams, and loses its watches when it is reset", async () => {
    node.fill(20);
    const stalled = openWatches();
    stalled.on("data", () => undefined);
    stalled.pause();
    // One live watch, plus watches whose initial entries fill the client's buffer.
    stalled.write(creation(4n, "/e"));
    for (const watchId of [1n, 2n, 3n]) stalled.write(creation(watchId, "/d", true));
    await eventually(() => node.watches.count === 1);
    const other = openWatches();
    const replies: WatchReply[] = [];
    other.on("data", (reply: WatchReply) => replies.push(reply));
    other.write(creation(1n, "/e"));
    await eventually(() => replies.length === 1);
    expect(node.watches.count).toBe(2);
    node.state.run(put("/e/a"));
    finish(node.watches.dispatch(node.state.applied.changes));
    await eventually(() => replies.length === 2);
    stalled.cancel();
    await eventually(() => node.watches.count === 1);
    other.cancel();
  });
});

/** Opens a session stream. */
async function openSession(): Promise<ClientDuplexStream<SessionRequest, SessionReply>> {
  const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
  const call: ClientDuplexStream<SessionRequest, SessionReply> = client.makeBidiStreamRequest(
    path,
    requestSerialize,
    responseDeserialize,
  );
  call.on("error", () => undefined);
  const welcome = new Promise((resolve) => call.once("data", resolve));
  call.write(create(SessionRequestSchema, { hello: {} }));
  await welcome;
  return call;
}

/** A request with `count` gets, with sequence numbers starting at `from`. */
function gets(from: number, count: number): SessionRequest {
  return create(SessionRequestSchema, {
    operations: Array.from({ length: count }, (_, i) => ({
      sequence: BigInt(from + i),
      operation: { case: "get", value: { path: "/d/0" } } as const,
    })),
  });
}

/** Opens a session on its own connection, and gets a value. The response stays unread until `read`. */
async function slowReader() {
  const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
  const connection = connect(`http://127.0.0.1:${port}`).on("error", () => undefined);
  const stream = connection.request({ ":method": "POST", ":path": path, "content-type": "application/grpc" });
  const send = (message: SessionRequest): void => {
    const body = requestSerialize(message);
    stream.write(Buffer.concat([Buffer.of(0, 0, 0, 0, body.length), body]));
  };
  send(create(SessionRequestSchema, { hello: { heartbeats: true } }));
  await once(
    stream.on("error", () => undefined),
    "data",
  );
  stream.pause();
  send(gets(1, 1));
  let received = Buffer.alloc(0);
  return {
    isServed: () => stream.readableLength > 10_000,
    close: () => connection.destroy(),
    read: () => stream.on("data", (piece) => (received = Buffer.concat([received, piece]))).resume(),
    replies() {
      const replies: SessionReply[] = [];
      for (let at = 0, end = 0; at + 5 <= received.length; at = end) {
        end = at + 5 + received.readUInt32BE(at + 1);
        if (end <= received.length) replies.push(responseDeserialize(received.subarray(at + 5, end)));
      }
      return replies;
    },
  };
}

it("sessions that read one value at once share the node's memory, and small reads pass them", async () => {
  const room = bounds.unreadBytesMax / MIB;
  node.fill(1);
  const fleet: Awaited<ReturnType<typeof slowReader>>[] = [];
  while (fleet.length < room + 10) fleet.push(await slowReader());
  await eventually(() => node.valuesRead >= fleet.length);
  const served = await settled(() => fleet.filter(({ isServed }) => isServed()).length);
  expect(served).toBeLessThanOrEqual(room);

  node.state.run(put("/small", new Uint8Array(30_000)));
  const other = await openSession();
  const operation = { case: "get", value: { path: "/small" } } as const;
  other.write(create(SessionRequestSchema, { operations: [{ sequence: 1n, operation }] }));
  await new Promise((done) => other.on("data", ({ results }: SessionReply) => results.length > 0 && done(0)));
  other.cancel();

  // A follower that reported the wait as a stall would send the whole fleet to the leader.
  const waiting = fleet.filter(({ isServed }) => !isServed());
  for (const { read } of waiting) read();
  const heartbeats = () => waiting[0]?.replies().flatMap(({ heartbeat }) => heartbeat ?? []) ?? [];
  await eventually(() => heartbeats().length >= 5);
  expect(heartbeats().filter(({ stalled }) => stalled)).toEqual([]);

  // Both a response that is read and a client that disconnects free memory.
  for (const { close } of fleet.slice(0, 2)) close();
  await eventually(() => waiting.every(({ replies }) => replies().some(({ results }) => results.length > 0)));
  for (const { close } of fleet) close();
});

describe("a session stream", () => {
  it("a session stream reads values only as fast as its client consumes them, and delivers all", async () => {
    node.fill(1);
    const answered = new Set<bigint>();
    const call = await openSession();
    call.on("data", ({ results }: SessionReply) => {
      for (const { sequence, result } of results) if (result.case === "get") answered.add(sequence);
    });
    call.pause();
    const COUNT = 100;
    // Send one large message and several after it. The first alone exceeds the limit.
    call.write(gets(1, 50));
    for (let sequence = 51; sequence <= COUNT; sequence++) call.write(gets(sequence, 1));
    await eventually(() => node.valuesRead > 0);
    expect(await settled(() => node.valuesRead)).toBeLessThanOrEqual(UNREAD_MAX);
    call.resume();
    await eventually(() => answered.size === COUNT);
    call.cancel();
  });

  it("a node renews a session while its backlog pauses the stream, unless the client is frozen or gone", async () => {
    vi.spyOn(bounds, "proposedCostMax", "get").mockReturnValue(1);
    vi.spyOn(apiBounds, "sessionQueuedBytesMax", "get").mockReturnValue(
      10 * operationBounds.queuedOverheadBytes,
    );
    const ping = vi.spyOn(directWrites, "pingClient").mockImplementation((_call, responded) => responded());
    const renew = vi.spyOn(node, "renewLeases").mockReturnValue();
    const now = vi.spyOn(performance, "now").mockReturnValue(0);
    const call = await openSession();
    node.grants = false;
    const operation = { case: "put", value: { path: "/a" } } as const;
    const operations = Array.from({ length: 30 }, (_, i) => ({ sequence: BigInt(i + 1), operation }));
    call.write(create(SessionRequestSchema, { operations }));
    await eventually(() => node.submitted.length === 2);
    const completeWriteAt = async (nowMs: number): Promise<number> => {
      now.mockReturnValue(nowMs);
      node.submitted.at(-1)?.done(noQuorum);
      await new Promise(setImmediate);
      return renew.mock.calls.length;
    };
    expect(await completeWriteAt(0)).toBe(1);
    expect(await completeWriteAt(3_000)).toBe(1);
    expect(await completeWriteAt(4_000)).toBe(2);
    expect(renew).toHaveBeenLastCalledWith([1], false, expect.anything());
    ping.mockReturnValueOnce();
    expect(await completeWriteAt(8_000)).toBe(2);
    expect(ping).toHaveBeenCalledTimes(3);
    call.cancel();
    await eventually(() => sessions.count === 0);
    expect(await completeWriteAt(12_000)).toBe(2);
  });

  it("a session stream limits operations in flight, and accepts more as they complete", async () => {
    vi.spyOn(apiBounds, "sessionInFlightMax", "get").mockReturnValue(2);
    node.fill(1);
    const call = await openSession();
    const answers: [bigint, string | undefined][] = [];
    call.on("data", ({ results }: SessionReply) => {
      for (const { sequence, result } of results) {
        answers.push([sequence, result.case === "error" ? wireErrorCode(result.value.code) : result.case]);
      }
    });
    const waiting: ReadCallback[] = [];
    node.waiting = waiting;
    call.write(gets(1, 3));
    await eventually(() => answers.length === 1);
    expect(answers).toEqual([[3n, "OVERLOADED"]]);
    for (const fresh of waiting.splice(0)) fresh();
    await eventually(() => answers.length === 3);
    call.write(gets(4, 1));
    await eventually(() => waiting.length === 1);
    waiting[0]?.();
    await eventually(() => answers.length === 4);
    expect(answers.slice(1)).toEqual([
      [1n, "get"],
      [2n, "get"],
      [4n, "get"],
    ]);
    call.cancel();
  });

  it("a session stream's pending operations count towards the user's limit until the stream ends", async () => {
    node.fill(1);
    const unread = await openSession();
    unread.pause();
    unread.write(gets(1, 200));
    await settled(() => node.valuesRead);
    unread.cancel();
    const limiter = callers.limiters.of("", "127.0.0.1:1");
    await eventually(() => limiter.isIdle(Number.POSITIVE_INFINITY));
    expect(callers.limiters.rejected.get("in flight")).toBeGreaterThan(0);
    // These reads complete only after the stream has ended.
    node.waiting = [];
    const call = await openSession();
    call.write(gets(1, 50));
    await eventually(() => node.waiting?.length === 50);
    expect(limiter.isIdle(Number.POSITIVE_INFINITY)).toBe(false);
    call.cancel();
    await openSession();
    for (const fresh of node.waiting) fresh();
    expect(limiter.isIdle(Number.POSITIVE_INFINITY)).toBe(true);
  });

  it("a stream that ends while its session is being created leaks no session", async () => {
    node.grants = false;
    const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    call.on("error", () => undefined);
    call.write(create(SessionRequestSchema, { hello: {} }));
    await eventually(() => node.submitted.length === 1);
    call.cancel();
    // A later call on the same connection proves that the server has seen the first one end.
    node.grants = true;
    const other = await openSession();
    node.submitted[0]?.done({ kind: "grant", lease: 7, ttlMs: 10_000 });
    expect(node.submitted.at(-1)?.body).toEqual({ kind: "revoke", lease: 7 });
    other.cancel();
  });

  it("a session stream ends with OK only after the session is closed, even if the client half-closes first", async () => {
    const call = await openSession();
    const ended = new Promise<StatusObject>((resolve) => call.on("status", resolve));
    call.on("data", () => undefined);
    node.grants = false;
    call.end(create(SessionRequestSchema, { close: true }));
    await eventually(() => node.submitted.at(-1)?.body.kind === "revoke");
    const revoke = node.submitted.at(-1);
    // A later call on the same connection proves that the server has seen the half-close.
    node.grants = true;
    const other = await openSession();
    revoke?.done(noQuorum);
    expect((await ended).metadata.get("quorate-error")).toEqual(["NO_QUORUM"]);
    other.cancel();
  });

  it.each([
    ["and succeeds once there is one", 3, "SESSION_EXPIRED"],
    ["and times out without one", Number.POSITIVE_INFINITY, "NO_QUORUM"],
  ])("resuming a session waits for a leader, %s", async (_, refusals, code) => {
    vi.spyOn(operationBounds, "sessionLeaderWaitMs", "get").mockReturnValue(refusals === 3 ? 60_000 : 30);
    let asked = 0;
    vi.spyOn(node, "read").mockImplementation((fresh) => fresh(asked++ < refusals ? noQuorum : undefined));
    const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    call.on("error", () => undefined);
    call.on("data", () => undefined);
    const ended = new Promise<StatusObject>((resolve) => call.on("status", resolve));
    call.write(create(SessionRequestSchema, { hello: { sessionId: 7n } }));
    expect((await ended).metadata.get("quorate-error")).toEqual([code]);
    expect(asked).toBeGreaterThan(1);
  });

  describe("without a quorum, a hello that resumes a session", () => {
    function resume(holdMs: number | undefined) {
      vi.spyOn(operationBounds, "sessionLeaderWaitMs", "get").mockReturnValue(30);
      const read = vi.spyOn(node, "read").mockImplementation((fresh) => fresh(noQuorum));
      const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
      const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
      const replies: SessionReply[] = [];
      call.on("error", () => undefined);
      call.on("data", (reply: SessionReply) => replies.push(reply));
      const ended = new Promise<StatusObject>((resolve) => call.on("status", resolve));
      call.write(create(SessionRequestSchema, { hello: { sessionId: 7n, heartbeats: true, holdMs } }));
      return { call, read, replies, code: ended.then(({ metadata }) => metadata.get("quorate-error")[0]) };
    }

    it("is rejected without a heartbeat unless it asks for a hold", async () => {
      const { replies, code } = resume(undefined);
      expect([await code, replies]).toEqual(["NO_QUORUM", []]);
    });

    it("is held with heartbeats, and welcomed once there is a quorum", async () => {
      vi.spyOn(node.machine, "leaseWithoutKeys").mockReturnValue({ isSession: true, secretHash: "" });
      vi.spyOn(node, "renewLeases").mockImplementation((_ids, _isHeld, done) => done([10_000]));
      const { call, read, replies } = resume(600_000);
      await eventually(() => replies.length >= 3);
      for (const { heartbeat } of replies) expect(heartbeat).toMatchObject({ noQuorum: true, nextMs: 30 });
      read.mockRestore();
      await eventually(() => replies.some(({ welcome }) => welcome?.sessionId === 7n));
      call.cancel();
    });

    it("is rejected when its hold has passed", async () => {
      const startedAtMs = performance.now();
      expect(await resume(200).code).toBe("NO_QUORUM");
      expect(performance.now() - startedAtMs).toBeGreaterThanOrEqual(200);
    });

    it("costs the node no more reads once its client has gone", async () => {
      const { call, read, replies } = resume(600_000);
      await eventually(() => replies.length > 0);
      call.cancel();
      await settled(() => read.mock.calls.length);
    });
  });

  it("a session stream sends the history id once, as soon as the node knows it", async () => {
    node.fill(1);
    const call = await openSession();
    const told: string[] = [];
    call.on("data", ({ historyId }: SessionReply) => told.push(historyId));
    for (const sequence of [1, 2, 3]) {
      call.write(gets(sequence, 1));
      await eventually(() => told.length === sequence);
      if (sequence === 1) node.state.run({ kind: "historyId", id: "aa" });
    }
    expect(told).toEqual(["", "aa", ""]);
    call.cancel();
  });

  it("rejects a session stream from another history, regardless of its session id", async () => {
    node.state.run({ kind: "historyId", id: "aa" });
    const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
    for (const sessionId of [0n, 1n]) {
      const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
      call.on("error", () => undefined);
      call.on("data", () => undefined);
      const ended = new Promise<StatusObject>((resolve) => call.on("status", resolve));
      call.write(create(SessionRequestSchema, { hello: { sessionId, historyId: "bb" } }));
      const { code, metadata } = await ended;
      expect([code, metadata.get("quorate-error")]).toEqual([
        status.FAILED_PRECONDITION,
        ["HISTORY_CHANGED"],
      ]);
    }
  });

  it("rejects a client that has seen a revision beyond the cluster's, and leaks no session", async () => {
    node.state.run({ kind: "historyId", id: "aa" });
    node.state.run(put("/a"));
    const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
    const answerTo = (seenRevision: bigint, sessionId = 0n): Promise<unknown> =>
      new Promise((resolve) => {
        const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
        call.on("error", () => undefined);
        call.on("data", ({ welcome }: SessionReply) => {
          resolve(welcome?.sessionId);
          call.cancel();
        });
        call.on("status", ({ metadata }) => resolve(metadata.get("quorate-error")[0]));
        call.write(create(SessionRequestSchema, { hello: { historyId: "aa", seenRevision, sessionId } }));
      });
    expect(await answerTo(1n)).toBe(1n);
    expect(await answerTo(2n)).toBe("HISTORY_CHANGED");
    expect(node.submitted.map(({ body }) => body.kind)).toEqual(["grant", "grant", "revoke"]);
    expect(await answerTo(2n, 7n)).toBe("HISTORY_CHANGED");
    // A lagging node compares revisions only after it has caught up with the majority.
    node.waiting = [];
    const answer = answerTo(2n, 7n);
    await eventuallyPasses(() => expect(node.waiting).toHaveLength(1));
    node.state.run(put("/a"));
    for (const fresh of node.waiting) fresh();
    expect(await answer).toBe("SESSION_EXPIRED");
  });

  it("a session stream ends at a message with too many operations", async () => {
    vi.spyOn(apiBounds, "sessionBatchOperationsMax", "get").mockReturnValue(2);
    const call = await openSession();
    const ended = new Promise<StatusObject>((resolve) => call.on("status", resolve));
    call.on("data", () => undefined);
    call.write(gets(1, 3));
    expect((await ended).metadata.get("quorate-error")).toEqual(["TOO_LARGE"]);
    expect(node.valuesRead).toBe(0);
  });
});

describe("the end of a session stream", () => {
  async function welcomed() {
    const { path, requestSerialize, responseDeserialize } = grpcServiceDefinition(SessionService).connect;
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    const replies: SessionReply[] = [];
    call.on("error", () => undefined).on("data", (reply: SessionReply) => replies.push(reply));
    call.write(create(SessionRequestSchema, { hello: { ttlMs: 10_000n } }));
    await eventually(() => replies.length > 0);
    return { call, replies };
  }

  it("a stopping node announces its shutdown to open sessions and to those that connect later", async () => {
    const early = await welcomed();
    const gone = sessions.dismiss();
    const late = await welcomed();
    expect(late.replies).toMatchObject([{ stopping: true }]);
    await eventually(() => early.replies.length === 2);
    expect(early.replies.map(({ stopping }) => stopping)).toEqual([undefined, true]);
    for (const { call } of [early, late]) call.cancel();
    await gone;
  });

  it("repeated close requests submit only one command", async () => {
    const { call, replies } = await welcomed();
    node.grants = false;
    for (let i = 0; i < 3; i++) call.write(create(SessionRequestSchema, { close: true }));
    call.write(create(SessionRequestSchema, { operations: [{ sequence: 0n }] }));
    await eventually(() => replies.length === 2);
    expect(node.submitted.map(({ body }) => body.kind)).toEqual(["grant", "revoke"]);
    call.cancel();
  });
});
