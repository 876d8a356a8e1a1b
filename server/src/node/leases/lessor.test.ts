import { create } from "@bufbuild/protobuf";
import { pino } from "pino";
import { afterEach, expect, test, vi } from "vitest";
import { RenewLeasesSchema } from "#proto";
import type { Checkpoint, Expire } from "../../state-machine/index.ts";
import { TestMachine } from "../../state-machine/machine.test-support.ts";
import { nodeBounds } from "../bounds.ts";
import type { Failure } from "../failure.ts";
import type { ReadCallback } from "../requests/reads.ts";
import type { Settlement } from "../requests/requests.ts";
import { Lessor, type LessorParts } from "./lessor.ts";

interface Proposed {
  readonly command: Expire | Checkpoint;
  readonly settled: (settlement: Settlement) => void;
}

afterEach(() => vi.useRealTimers());

/**
 * Creates a leader's lessor. Reads are confirmed immediately or by `read`, and the test settles the
 * proposals.
 */
function leading(
  t: TestMachine,
  read: LessorParts["requests"]["read"] = (fresh) => fresh(),
  parts: Partial<LessorParts> = {},
): { keeper: Lessor; proposed: Proposed[] } {
  const proposed: Proposed[] = [];
  const keeper = new Lessor({
    files: { isLost: false },
    self: 1,
    raft: { leader: 1, term: 1, isCaughtUpLeader: true, isConfirmedBy: (_from, term) => term === 1 },
    state: t,
    requests: { read, proposeLeaseCommand: (command, settled) => proposed.push({ command, settled }) },
    revocations: { scan: () => 0, has: () => false },
    outbox: { queue: () => undefined },
    logger: pino({ level: "silent" }),
    stallMs: 500,
    timeoutMs: 2_000,
    firstContext: 1,
    ...parts,
  });
  keeper.lead();
  return { keeper, proposed };
}

/** Renews the leases. The returned list collects the responses. */
function renew(keeper: Lessor, ids: readonly number[]): (readonly number[] | Failure)[] {
  const answers: (readonly number[] | Failure)[] = [];
  keeper.renew(ids, false, (outcome) => answers.push(outcome));
  return answers;
}

function checkpointed(): { t: TestMachine; lease: number; other: number } {
  const t = new TestMachine();
  const [lease, other] = [t.lease({ ttlMs: 60_000 }), t.lease({ ttlMs: 50_000 })];
  const leases = [{ id: lease, remainingMs: 40_000 }];
  t.run({ kind: "checkpoint", term: 1, leases, asOfIndex: t.machine.appliedIndex });
  return { t, lease, other };
}

test("a lease without a checkpoint is renewed without a log entry", () => {
  const { t, other } = checkpointed();
  const { keeper, proposed } = leading(t);
  expect(renew(keeper, [other, 99])).toEqual([[50_000, 0]]);
  expect(proposed).toEqual([]);
});

test("the renewal of a checkpointed lease completes once a log entry has cleared the checkpoint", () => {
  const { t, lease, other } = checkpointed();
  const { keeper, proposed } = leading(t);
  const answers = renew(keeper, [lease, other]);
  expect(answers).toEqual([]);
  const [reset] = proposed;
  expect(reset?.command).toMatchObject({
    kind: "checkpoint",
    term: 1,
    // The entry includes the other lease, which may get its first checkpoint before the entry is applied.
    leases: [
      { id: lease, remainingMs: 0 },
      { id: other, remainingMs: 0 },
    ],
  });
  if (reset === undefined) return;
  t.run(reset.command);
  reset.settled("applied");
  expect(answers).toEqual([[60_000, 50_000]]);
  expect(t.machine.leaseInfo(lease)?.remainingMs).toBe(0);
  expect(renew(keeper, [lease])).toEqual([[60_000]]);
  expect(proposed).toHaveLength(1);
});

test("a renewal fails if its log entry may be lost, and the next renewal proposes another", () => {
  const { t, lease } = checkpointed();
  const { keeper, proposed } = leading(t);
  const answers = renew(keeper, [lease]);
  proposed[0]?.settled("unknown");
  expect(answers).toMatchObject([{ kind: "failure", code: "NO_QUORUM" }]);
  expect(renew(keeper, [lease])).toEqual([]);
  expect(proposed).toHaveLength(2);
});

test("a renewal fails if the leader loses leadership before it completes", () => {
  const { t, lease } = checkpointed();
  const { keeper, proposed } = leading(t);
  const answers = renew(keeper, [lease]);
  keeper.leaderChanged();
  proposed[0]?.settled("applied");
  expect(answers).toMatchObject([{ kind: "failure" }]);
});

test("a keepalive fails while an expiry is pending, and reports the lease as gone only after it is applied", () => {
  const t = new TestMachine();
  const [lease, other] = [t.lease({ ttlMs: 1_000 }), t.lease({ ttlMs: 60_000 })];
  const { keeper, proposed } = leading(t);
  const startMs = performance.now();
  for (let ms = 0; ms <= 1_100; ms += 100) keeper.tick(startMs + ms);
  const expiry = proposed.find(({ command }) => command.kind === "expire");
  expect(expiry?.command).toMatchObject({ leases: [lease] });
  if (expiry === undefined) return;
  expect(renew(keeper, [other, lease])).toMatchObject([{ kind: "failure", code: "NO_QUORUM" }]);
  expiry.settled("unknown");
  expect(renew(keeper, [lease])).toMatchObject([{ kind: "failure", code: "NO_QUORUM" }]);
  t.run(expiry.command);
  keeper.applied(t.applied);
  expect(renew(keeper, [lease])).toEqual([[0]]);
});

test("a leader that stalled does not expire a lease with a received but unconfirmed keepalive", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const t = new TestMachine();
  const lease = t.lease({ ttlMs: 1_000 });
  // Confirmation takes a round of heartbeats: a round trip plus a write to a follower's disk.
  const waiting: ReadCallback[] = [];
  const { keeper, proposed } = leading(t, (fresh) => waiting.push(fresh));
  const tick = (ms: number): void => {
    vi.advanceTimersByTime(ms);
    keeper.tick(performance.now());
  };
  const expiries = (): unknown[] => proposed.filter(({ command }) => command.kind === "expire");
  for (let i = 0; i < 12; i++) tick(25);
  // The leader stalls past the lease's deadline, and remains leader.
  tick(775);
  expect(expiries()).toEqual([]);
  const answers = renew(keeper, [lease]);
  tick(25);
  tick(25);
  expect(expiries()).toEqual([]);
  for (const fresh of waiting.splice(0)) fresh();
  expect(answers).toEqual([[1_000]]);
  for (let i = 0; i < 39; i++) tick(25);
  expect(expiries()).toEqual([]);
  // A TTL query is not a renewal, and an unconfirmed renewal does not delay expiry forever.
  keeper.renew([lease], true, () => undefined);
  tick(25);
  expect(expiries()).toMatchObject([{ command: { leases: [lease] } }]);
});

test("a new leader serves a renewal that is confirmed before its lease timers have started", () => {
  const t = new TestMachine();
  const lease = t.lease({ ttlMs: 1_000 });
  const waiting: ReadCallback[] = [];
  const { keeper } = leading(t, (fresh) => waiting.push(fresh));
  keeper.leaderChanged();
  const answers = renew(keeper, [lease]);
  for (const fresh of waiting) fresh();
  expect(answers).toEqual([[1_000]]);
});

test("an unconfirmed keepalive delays expiry by at most the read timeout", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const t = new TestMachine();
  const lease = t.lease({ ttlMs: 1_000 });
  const { keeper, proposed } = leading(t, () => undefined);
  for (let i = 0; i < 30; i++) {
    renew(keeper, [lease]);
    vi.advanceTimersByTime(100);
    keeper.tick(performance.now());
    const isOver = proposed.some(({ command }) => command.kind === "expire");
    expect(isOver).toBe(i === 29);
  }
});

/** Creates a leader that has many sessions with a 1 s TTL and confirms reads immediately. */
function withManySessions() {
  vi.useFakeTimers({ toFake: ["performance", "setTimeout", "clearTimeout"] });
  const t = new TestMachine();
  const first = t.lease({ ttlMs: 1_000, session: true });
  for (let i = 1; i < nodeBounds.keepAlivesGatheredLeasesMin; i++) t.lease({ ttlMs: 1_000, session: true });
  const plain = t.lease({ ttlMs: 5_000 });
  const long = t.lease({ ttlMs: 60_000, session: true });
  return { first, plain, long, ...leading(t) };
}

test("with many sessions, keepalives are batched, except for the first one and those of plain leases", () => {
  const { keeper, first, plain } = withManySessions();
  expect(renew(keeper, [first])).toEqual([[1_000]]);
  const later = [renew(keeper, [first + 1]), renew(keeper, [first + 2])];
  expect(renew(keeper, [plain])).toEqual([[5_000]]);
  vi.advanceTimersByTime(24);
  expect(later).toEqual([[], []]);
  vi.advanceTimersByTime(1);
  expect(later).toEqual([[[1_000]], [[1_000]]]);
  vi.advanceTimersByTime(nodeBounds.keepAlivesGatheredMs);
  expect(renew(keeper, [first])).toEqual([[1_000]]);
});

test("the keepalive of a session with a long TTL waits longer for its batch", () => {
  const { keeper, first, long } = withManySessions();
  renew(keeper, [first]);
  const answers = renew(keeper, [long]);
  vi.advanceTimersByTime(nodeBounds.keepAlivesGatheredMs - 1);
  expect(answers).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(answers).toEqual([[60_000]]);
});

test("a session does not expire while its keepalive waits in a batch", () => {
  const { keeper, proposed, first } = withManySessions();
  for (let i = 0; i < 9; i++) {
    vi.advanceTimersByTime(111);
    keeper.tick(performance.now());
  }
  renew(keeper, [first]);
  const answers = renew(keeper, [first + 1]);
  vi.advanceTimersByTime(10);
  keeper.tick(performance.now());
  const expired = proposed.flatMap(({ command }) => (command.kind === "expire" ? command.leases : []));
  expect(expired).toContain(first + 2);
  expect(expired).not.toContain(first + 1);
  vi.advanceTimersByTime(nodeBounds.keepAlivesGatheredMs);
  // The session has been checkpointed by now, so renewing it requires a log entry.
  proposed.at(-1)?.settled("applied");
  expect(answers).toEqual([[1_000]]);
});

test("a stopping node responds to the keepalives that wait in a batch", () => {
  const { keeper, first } = withManySessions();
  renew(keeper, [first]);
  const answers = renew(keeper, [first + 1]);
  keeper.stop();
  expect([answers.length, vi.getTimerCount()]).toEqual([1, 0]);
});

test("a keepalive is answered early, and only once, if no unapplied entry up to its read index revokes the lease", () => {
  const { t, lease, other } = checkpointed();
  const reads: ReadCallback[] = [];
  let scannedIndex = 8;
  const read: LessorParts["requests"]["read"] = (fresh, _, confirmed) => {
    reads.push(fresh);
    confirmed?.(10);
  };
  const { keeper } = leading(t, read, { revocations: { scan: () => ++scannedIndex, has: () => false } });
  const answers = [renew(keeper, [other]), renew(keeper, [lease]), renew(keeper, [99])];
  expect(keeper.renewBeforeApply()).toBe(true);
  expect(answers).toEqual([[], [], []]);
  expect(keeper.renewBeforeApply()).toBe(false);
  // The other two must wait: clearing a checkpoint needs a log entry, and an unapplied entry may grant the
  // unknown lease.
  expect(answers).toEqual([[[50_000]], [], []]);
  for (const fresh of reads) fresh();
  expect(answers).toEqual([[[50_000]], [], [[0]]]);
});

test("a leader deposed while applying an entry does not answer keepalives early", () => {
  const { t, other } = checkpointed();
  const raft = { leader: 1, term: 1, isCaughtUpLeader: true };
  const { keeper } = leading(t, (_fresh, _isKeepAlive, confirmed) => confirmed?.(0), { raft });
  const answers = renew(keeper, [other]);
  Object.assign(raft, { leader: 2, term: 2, isCaughtUpLeader: false });
  keeper.renewBeforeApply();
  expect(answers).toEqual([]);
});

test("a forwarded keepalive waits for a read index unless it confirms the leadership itself", () => {
  const t = new TestMachine();
  const leaseIds = [BigInt(t.lease({ ttlMs: 60_000 }))];
  const reads: ReadCallback[] = [];
  const sent: unknown[] = [];
  const outbox: LessorParts["outbox"] = { queue: (_to, { value }) => void sent.push(value) };
  const { keeper } = leading(t, (fresh) => void reads.push(fresh), { outbox });
  for (const term of [0n, 1n]) {
    const value = create(RenewLeasesSchema, { context: term, leaseIds, term });
    keeper.receive(2, { case: "renewLeases", value });
  }
  expect(sent).toEqual([{ context: 1n, rejected: false, ttlsMs: [60_000n] }]);
  for (const fresh of reads) fresh();
  expect(sent).toMatchObject([{ context: 1n }, { context: 0n, ttlsMs: [60_000n] }]);
});

test.each([
  ["applied", true, 1],
  ["applied", false, 0],
  ["unknown", false, 0],
])("an expiry that is %s, and ends its lease: %s, is logged %i times", (settlement, ends, lines) => {
  const t = new TestMachine();
  t.lease({ ttlMs: 2_000 });
  const logged = [];
  const logger = pino({}, { write: (line) => logged.push(line) });
  const { keeper, proposed } = leading(t, undefined, { logger });
  const expiry = () => proposed.find(({ command }) => command.kind === "expire");
  const beganMs = performance.now();
  for (let ms = 0; ms < 20_000 && expiry() === undefined; ms += 25) keeper.tick(beganMs + ms);
  expect(logged).toEqual([]);
  if (ends) t.run(expiry().command);
  expiry().settled(settlement);
  expect(logged).toEqual(Array(lines).fill(expect.stringContaining("leases expired")));
});
