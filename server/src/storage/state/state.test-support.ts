import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { put, range, TestMachine } from "../../state-machine/machine.test-support.ts";
import { StateMachine } from "../../state-machine/state-machine.ts";
import { type DataDirectory, openDataDirectory } from "../data-directory.ts";
import { connect } from "../sqlite.ts";
import { StateFile } from "./state-file.ts";

/** Creates a data directory that is removed after the test. */
export function temporaryDirectory(): DataDirectory {
  const path = mkdtempSync(join(tmpdir(), "quorate-state-"));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return openDataDirectory(path);
}

/** Returns a 10,000-byte value that is unique to `at`. */
export function largeValue(at: number): string {
  return `${at} `.padEnd(10_000, "v");
}

/** Creates a state in which change N sets `/k/N` to `largeValue(N)`, for N from 1 to `count`. */
export function withLargeValues(count: number): TestMachine {
  const t = new TestMachine();
  for (let at = 1; at <= count; at += 1) t.run(put(`/k/${at}`, new TextEncoder().encode(largeValue(at))));
  return t;
}

/** Writes a machine's next delta to a file. */
export function save({ machine }: TestMachine, file: string): void {
  const store = StateFile.open(file);
  store.write(machine.takeDelta());
  store.close();
}

/** Runs a statement on another connection, and returns its first value. */
export function sql(file: string, text: string): unknown {
  const db = connect(file);
  try {
    const statement = db.prepare(text);
    return statement.reader ? statement.pluck().get() : statement.run();
  } finally {
    db.close();
  }
}

/** Returns a state machine's hash and current entries, in a form that is fast to compare. */
export function contentOf(machine: StateMachine): unknown {
  const all = machine.read(range("/", { end: "" }));
  if (all.kind === "error") throw new Error(all.message);
  const entries = all.entries.map(({ entry }) => ({
    ...entry,
    value: Buffer.from(entry?.value ?? "").toString("latin1"),
  }));
  return { hash: machine.hash, spaceBytes: machine.spaceBytes, entries };
}

/** Like {@link contentOf}, for the state in a file. */
export function contentIn(file: string): unknown {
  const store = StateFile.open(file);
  try {
    const image = store.load();
    return image && contentOf(StateMachine.restore(image, store));
  } finally {
    store.close();
  }
}
