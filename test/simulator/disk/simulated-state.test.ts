import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { StateMachine } from "../../../server/src/state-machine/index.ts";
import { CorruptData } from "../../../server/src/storage/errors.ts";
import { newMachine, put, run } from "./commands.test-support.ts";
import { failPower, ROOT, STATE, startDisk, syncDirectory, withoutSync } from "./disk.test-support.ts";
import { open } from "./file-handles.ts";
import { existsSync, openSync, readFileSync, renameSync, writeSync } from "./file-system.ts";
import { type SimulatedDisk, setCurrentDisk } from "./simulated-disk.ts";
import { SimulatedState } from "./simulated-state.ts";

let disk: SimulatedDisk;

beforeEach(() => {
  disk = startDisk(1);
});

afterEach(() => setCurrentDisk(undefined));

describe("the state on a simulated disk", () => {
  function stored(keys: number): StateMachine {
    const machine = newMachine();
    const store = SimulatedState.open(STATE);
    for (let at = 0; at < keys; at += 1) run(machine, put(`/k${at}`, `v${at}`));
    store.write(machine.takeDelta());
    store.close();
    return machine;
  }

  it("a power failure rolls the state back to a transaction boundary", () => {
    const indexes = new Set<number | undefined>();
    for (let seed = 0; seed < 30; seed += 1) {
      disk = startDisk(seed);
      const machine = stored(3);
      const store = SimulatedState.open(STATE);
      withoutSync(disk, () => {
        for (let at = 0; at < 3; at += 1) {
          run(machine, put("/more", String(at)));
          store.write(machine.takeDelta());
        }
      });
      failPower(disk);
      const survived = SimulatedState.open(STATE);
      const revision = survived.meta()?.revision;
      expect([...(survived.load()?.changes ?? [])].map(({ seq }) => seq)).toHaveLength(revision ?? 0);
      indexes.add(survived.meta()?.appliedIndex);
    }
    expect([...indexes].sort()).toEqual([3, 4, 5, 6]);
  });

  it("a state file can be copied, transferred in chunks, installed and opened", async () => {
    const machine = stored(50);
    const store = SimulatedState.open(STATE);
    await store.backup(`${ROOT}/outgoing.db`);
    const checked = SimulatedState.open(`${ROOT}/outgoing.db`);
    expect(checked.meta()).toEqual(store.meta());
    checked.close();

    const source = await open(`${ROOT}/outgoing.db`, "r");
    const target = await open(`${ROOT}/incoming.db`, "w", 0o600);
    const { size } = await source.stat();
    for (let offset = 0; offset < size; offset += 1_000) {
      const { buffer, bytesRead } = await source.read(Buffer.alloc(1_000), 0, 1_000, offset);
      await target.writev([buffer.subarray(0, bytesRead)]);
    }
    await target.sync();
    await target.close();
    await source.close();
    store.close();
    renameSync(`${ROOT}/incoming.db`, STATE);
    syncDirectory();
    failPower(disk);

    const installed = SimulatedState.open(STATE);
    expect(installed.meta()?.hash).toBe(machine.hash);
    expect(existsSync(`${ROOT}/incoming.db`)).toBe(false);
    run(machine, put("/later"));
    installed.write(machine.takeDelta());
    await installed.sync();
    failPower(disk);
    expect(SimulatedState.open(STATE).meta()?.hash).toBe(machine.hash);
  });

  it("a torn or corrupt state file fails to open", async () => {
    stored(20);
    const store = SimulatedState.open(STATE);
    await store.backup(`${ROOT}/copy.db`);
    const bytes = readFileSync(`${ROOT}/copy.db`);
    const descriptor = openSync(`${ROOT}/torn.db`, "w");
    writeSync(descriptor, bytes.subarray(0, bytes.length - 1));
    expect(() => SimulatedState.open(`${ROOT}/torn.db`)).toThrow(CorruptData);
    disk.decay({ kind: "bits", path: `${ROOT}/copy.db`, offset: 200, bits: 0xff });
    expect(() => SimulatedState.open(`${ROOT}/copy.db`)).toThrow(CorruptData);
    store.close();
    disk.decay({ kind: "state" });
    expect(() => SimulatedState.open(STATE)).toThrow(CorruptData);
    // A received state file is still stored as raw bytes.
    const received = openSync(STATE, "w");
    writeSync(received, bytes);
    expect(SimulatedState.open(STATE).meta()?.appliedIndex).toBe(20);
    disk.decay({ kind: "state" });
    expect(() => SimulatedState.open(STATE)).toThrow(CorruptData);
  });

  it("a backup is a point-in-time copy despite concurrent writes", async () => {
    const machine = stored(5);
    const store = SimulatedState.open(STATE);
    const copying = store.backup(`${ROOT}/copy.db`);
    run(machine, put("/meanwhile"));
    store.write(machine.takeDelta());
    await copying;
    const afterwards = machine.hash;
    run(machine, put("/too/late"));
    store.write(machine.takeDelta());
    expect(SimulatedState.open(`${ROOT}/copy.db`).meta()?.hash).toBe(afterwards);
  });
});
