import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { bounds } from "../../bounds.ts";
import type { Change, CommandBody } from "../../state-machine/index.ts";
import {
  compareValue,
  del,
  put,
  range,
  TestMachine,
  textOf,
  txn,
} from "../../state-machine/machine.test-support.ts";
import type { DataDirectory } from "../../storage/data-directory.ts";
import { diskStorage } from "../../storage/disk-storage.ts";
import { CorruptData } from "../../storage/errors.ts";
import { LargeValues } from "../../storage/state/large-values.ts";
import {
  contentOf,
  largeValue,
  save,
  sql,
  temporaryDirectory,
  withLargeValues,
} from "../../storage/state/state.test-support.ts";
import { StateReader } from "../../storage/state/state-reader.ts";
import { sessionless } from "../requests/proposals.ts";
import { WatchHub } from "../watches/watch-hub.ts";
import { madeDurable } from "./flush.test-support.ts";
import { StateKeeper } from "./state-keeper.ts";

const KEYS = 20;
const DAMAGE = "UPDATE large_value SET bytes = zeroblob(10000) WHERE seq = 1";

let directory: DataDirectory;
let state: StateKeeper;
let damage: unknown[];

beforeEach(() => {
  directory = temporaryDirectory();
  save(withLargeValues(KEYS), directory.stateFile);
  damage = [];
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: (error) => damage.push(error) });
});

afterEach(async () => {
  vi.restoreAllMocks();
  await state.close();
});

const apply = (body: CommandBody) => state.machine.apply(state.appliedIndex + 1, 1, [sessionless(body)]);

it("reads a value from the file only when it is needed, and then from the cache", () => {
  const read = vi.spyOn(StateReader.prototype, "change");
  state.machine.read(range("/", { end: "", keysOnly: true }));
  apply(put("/k/2"));
  apply(del("/k/3"));
  state.machine.read(range("/k/1"));
  state.machine.read(range("/k/1"));
  expect(read.mock.calls).toEqual([[1]]);
});

it.each([
  ["a get", () => state.machine.read(range("/k/1"))],
  ["a list", () => state.machine.read(range("/", { end: "" }))],
  ["a watch", () => state.changesFrom(1, 10, 0)],
  ["a previous value", () => apply(put("/k/1", "", { returnPrevious: true }))],
  ["a put that keeps the value", () => apply(put("/k/1", "", { ignoreValue: true }))],
  ["a compare", () => apply(txn([compareValue("/k/1", "equal", largeValue(1))], [put("/a")]))],
])("reports a damaged value instead of using it for %s", (_, use) => {
  sql(directory.stateFile, DAMAGE);
  expect(use).toThrow(CorruptData);
  expect(damage).toHaveLength(1);
});

it("rejects a snapshot with a damaged value, and keeps running", async () => {
  await state.copyTo(directory.incomingFile);
  sql(directory.incomingFile, DAMAGE);
  await expect(state.verify(directory.incomingFile)).rejects.toThrow(CorruptData);
  expect(damage).toEqual([]);
});

it("reads values only from the new file after a snapshot", async () => {
  state.machine.read(range("/k/1"));
  const leader = new TestMachine();
  leader.run(put("/k/1", largeValue(0)));
  leader.run({ kind: "quota", key: "/k", keysMax: 9, bytesMax: 0 });
  leader.on(leader.session(), 1, txn([], [range("/k/1")]));
  save(leader, directory.incomingFile);
  (await state.prepareInstall(directory.incomingFile, await state.verify(directory.incomingFile)))();
  expect(contentOf(state.machine)).toEqual(contentOf(leader.machine));
});

it.each([false, true])(
  "a slow watch receives previous values, or is cancelled if they were compacted (compacted: %s)",
  async (compacts) => {
    vi.spyOn(bounds, "watchReplyBytesMax", "get").mockReturnValue(50_000);
    const events: Change[] = [];
    const sink = {
      blocked: false,
      events: (changes: readonly Change[]) => {
        sink.blocked = events.length === 0;
        events.push(...changes);
      },
      progress: () => undefined,
      end: vi.fn(),
    };
    const hub = new WatchHub(state);
    const wanted = { recursive: true, previous: true, puts: true, deletes: true, progress: false };
    hub.add({ kind: "path", key: "/k", ...wanted }, KEYS + 1, sink);
    Array.from(hub.dispatch(apply(del("/k", { subtree: true })).changes));
    expect(events.length).toBeLessThan(KEYS);
    apply(put("/other"));
    if (compacts) apply({ kind: "compact", revision: state.revision });
    await madeDurable(state);
    sink.blocked = false;
    hub.drained();
    await eventually(() => hub.count === 0 || events.length === KEYS);
    expect(sink.end.mock.calls.map(([code]) => code)).toEqual(compacts ? ["COMPACTED"] : []);
    for (const { key, previous } of events)
      expect(textOf(previous?.value ?? "")).toBe(largeValue(Number(key.slice(3))));
    expect(damage).toEqual([]);
    hub.stop();
  },
);

it("loads only the watched values for a watch that catches up", async () => {
  const load = vi.spyOn(LargeValues.prototype, "load");
  const sink = { blocked: false, events: vi.fn(), progress: vi.fn(), end: vi.fn() };
  const hub = new WatchHub(state);
  const wanted = { recursive: false, previous: false, puts: true, deletes: true, progress: false };
  hub.add({ kind: "path", key: "/k/7", ...wanted }, 1, sink);
  await eventually(() => sink.events.mock.calls.length > 0);
  hub.stop();
  expect(textOf(sink.events.mock.lastCall?.[0][0].entry.value)).toBe(largeValue(7));
  expect(load).toHaveBeenCalledOnce();
});

it("lists the keys of a past revision without loading their values", () => {
  apply(del("/k", { subtree: true }));
  const load = vi.spyOn(LargeValues.prototype, "load");
  const { results } = apply(txn([], [put("/a"), range("/", { end: "", revision: KEYS, keysOnly: true })]));
  expect(results).toMatchObject([{ results: [{}, { count: KEYS }] }]);
  expect(load).not.toHaveBeenCalled();
});

it.each([5, 9, KEYS])("reports the missing change %i instead of skipping its event", (seq) => {
  apply({ kind: "compact", revision: 5 });
  sql(directory.stateFile, `DELETE FROM change WHERE seq = ${seq}`);
  const readAll = (): unknown =>
    state.changesFrom(5, KEYS, (state.changesFrom(5, KEYS, 0).at(-1)?.seq ?? 0) + 1);
  expect(readAll).toThrow(`change ${seq} is missing`);
  expect(damage).toHaveLength(1);
});

it("stops instead of sending a snapshot with a damaged lease", async () => {
  apply({ kind: "grant", ttlMs: 60_000, lease: 7, session: false });
  await state.copyTo(directory.outgoingFile);
  sql(directory.stateFile, "UPDATE lease SET id = 6");
  await expect(state.copyTo(directory.outgoingFile)).rejects.toThrow("state.db: lease 6");
  expect(damage).toHaveLength(1);
});
