// The program of the threads that `state-thread.ts` starts. Everything here may block on the disk.
import { parentPort, workerData } from "node:worker_threads";
import type { Database } from "better-sqlite3";
import { CorruptData } from "../errors.js";
import { damageOf } from "../sqlite.js";
import { copyState } from "./state-copy.js";
import { connectWriter } from "./state-tables.js";
import {
  CLOSED,
  RUNNING,
  type StateCalls,
  type StateRequest,
  type StateResponse,
  type ThreadData,
} from "./state-thread.js";
import { StateUpkeep } from "./state-upkeep.js";
import { StateWriter } from "./state-writer.js";

const { file, phase }: ThreadData = workerData;
let opened: { db: Database; writer: StateWriter; upkeep: StateUpkeep } | undefined;
/** After an error, every later request fails too: a delta must not be written if an earlier one was lost. */
let failure: StateResponse | undefined;

function open(): NonNullable<typeof opened> {
  if (opened !== undefined) return opened;
  const db = connectWriter(file);
  const writer = new StateWriter(db, file);
  opened = { db, writer, upkeep: new StateUpkeep(db, writer) };
  return opened;
}

function checkWanted(): void {
  if (Atomics.load(phase, 0) !== RUNNING) throw new Error(`${file} was closed`);
}

const calls: {
  [Name in keyof StateCalls]: (argument: StateCalls[Name]["argument"]) => StateCalls[Name]["result"];
} = {
  write: (parts) => {
    for (const part of parts) open().writer.write(part);
  },
  sync: () => open().writer.sync(),
  maintain: () => void open().upkeep.round(performance.now()),
  separateValues: () => {
    open().writer.separateValues();
    open().upkeep.restartScrub();
  },
  verify: () => open().writer.changes.verifyAll(checkWanted),
  copy: (to) => copyState(file, to, checkWanted),
};

function respond<Name extends keyof StateCalls>({ name, argument }: StateRequest<Name>): StateResponse {
  try {
    return failure ?? { result: calls[name](argument) };
  } catch (thrown) {
    const error = damageOf(file, thrown);
    const message = error instanceof Error ? error.message : String(error);
    const code = error instanceof Error && "code" in error ? String(error.code) : undefined;
    failure = { message, code, isDamage: error instanceof CorruptData };
    return failure;
  }
}

function close(): void {
  try {
    opened?.db.close();
  } finally {
    Atomics.store(phase, 0, CLOSED);
    Atomics.notify(phase, 0);
    parentPort?.close();
  }
}

parentPort?.on("message", (request: StateRequest<keyof StateCalls> | "close") => {
  if (request === "close") close();
  else parentPort?.postMessage(respond(request));
});
