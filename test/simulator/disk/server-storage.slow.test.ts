import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { beginFlush, madeDurable } from "../../../server/src/node/state/flush.test-support.ts";
import { StateKeeper } from "../../../server/src/node/state/state-keeper.ts";
import { type DataDirectory, openDataDirectory } from "../../../server/src/storage/data-directory.ts";
import { writeDurably } from "../../../server/src/storage/durable-file.ts";
import { testStorageContract } from "../../../server/src/storage/state/storage-contract.test-support.ts";
import { Random } from "../world/random.ts";
import { put, run } from "./commands.test-support.ts";
import { noFaults } from "./disk-faults.ts";
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeSync } from "./file-system.ts";
import { SimulatedDisk, setCurrentDisk } from "./simulated-disk.ts";
import { simulatedStorage } from "./simulated-storage.ts";

vi.mock("node:fs", () => import("./file-system.ts"));

const ROOT = "/simulated/n1";

let disk: SimulatedDisk;

beforeEach(() => {
  disk = new SimulatedDisk({ root: ROOT, random: new Random(5).next });
  disk.boot();
  setCurrentDisk(disk);
});

afterEach(() => setCurrentDisk(undefined));

function failPower(): void {
  disk.crash({ power: true });
  disk.boot();
}

function writeKeys(keeper: StateKeeper, count: number): void {
  for (let at = 0; at < count; at += 1) run(keeper.machine, put(`/k${at}`, String(at)));
}

describe("the server's own storage code on a simulated disk", () => {
  it("writes small files so that a power failure leaves the old one or the new one", () => {
    openDataDirectory(ROOT);
    for (const text of ["one", "two"]) {
      writeDurably(`${ROOT}/peers.json`, text);
      failPower();
      expect(readFileSync(`${ROOT}/peers.json`, "utf8")).toBe(text);
    }
  });

  it("recovers flushed state after a crash, but not state that was only applied", async () => {
    const directory = openDataDirectory(ROOT);
    const keeper = new StateKeeper({ directory, storage: simulatedStorage, onDamage: () => undefined });
    writeKeys(keeper, 5);
    await madeDurable(keeper);
    const { hash } = keeper.machine;
    writeKeys(keeper, 5);
    failPower();
    const again = new StateKeeper({ directory, storage: simulatedStorage, onDamage: () => undefined });
    expect(again.machine.appliedIndex).toBe(5);
    expect(again.machine.hash).toBe(hash);
  });

  it("a snapshot installation survives a power failure at any later point", async () => {
    const directory: DataDirectory = openDataDirectory(ROOT);
    const keeper = new StateKeeper({ directory, storage: simulatedStorage, onDamage: () => undefined });
    writeKeys(keeper, 7);
    await keeper.copyTo(directory.incomingFile);
    const { hash } = keeper.machine;
    writeKeys(keeper, 7);
    await madeDurable(keeper);
    (await keeper.prepareInstall(directory.incomingFile, await keeper.verify(directory.incomingFile)))();
    expect(keeper.machine.hash).toBe(hash);
    failPower();
    expect(
      new StateKeeper({ directory, storage: simulatedStorage, onDamage: () => undefined }).machine.hash,
    ).toBe(hash);
  });

  it("makes the files found at startup durable, even if the previous process died before syncing them", () => {
    for (let seed = 0; seed < 20; seed += 1) {
      openDataDirectory(ROOT);
      writeDurably(`${ROOT}/peers.json`, "one");
      const descriptor = openSync(`${ROOT}/peers.json.new`, "w");
      writeSync(descriptor, "two");
      fsyncSync(descriptor);
      closeSync(descriptor);
      renameSync(`${ROOT}/peers.json.new`, `${ROOT}/peers.json`);
      disk.crash({ power: false });
      disk.boot();
      openDataDirectory(ROOT);
      expect(readFileSync(`${ROOT}/peers.json`, "utf8")).toBe("two");
      failPower();
      expect(readFileSync(`${ROOT}/peers.json`, "utf8")).toBe("two");
    }
  });

  it("rejects further state writes after one fails, even if the caller ignores the error", async () => {
    const onDamage = vi.fn();
    const directory = openDataDirectory(ROOT);
    const keeper = new StateKeeper({ directory, storage: simulatedStorage, onDamage });
    writeKeys(keeper, 3);
    disk.faults = { ...noFaults, full: 1 };
    await expect(keeper.copyTo(directory.outgoingFile)).rejects.toThrow("no longer written");
    expect(String(onDamage.mock.calls)).toContain("disk is full");
    disk.faults = noFaults;
    writeKeys(keeper, 3);
    beginFlush(keeper);
    await keeper.close();
    expect(
      new StateKeeper({ directory, storage: simulatedStorage, onDamage: () => undefined }).machine
        .appliedIndex,
    ).toBe(0);
  });
});

describe("SimulatedState", () =>
  testStorageContract({
    directory: () => openDataDirectory(ROOT),
    open: simulatedStorage.openState,
    hasFile: true,
  }));
