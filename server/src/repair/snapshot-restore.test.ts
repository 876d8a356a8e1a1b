import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { encodeSnapshotFile } from "#common/backup/snapshot-file";
import {
  contentIn,
  largeValue,
  save,
  sql,
  temporaryDirectory,
  withLargeValues,
} from "../storage/state/state.test-support.ts";
import { restoreSnapshot } from "./snapshot-restore.ts";
import { inspectState } from "./state-inspection.ts";

let file: string;
let to: string;

beforeEach(() => {
  file = temporaryDirectory().stateFile;
  to = join(temporaryDirectory().path, "new");
  save(withLargeValues(2), file);
});

function restore(): Promise<unknown> {
  const state = readFileSync(file);
  const origin = { created: new Date().toISOString(), member: "n1", serverVersion: "1.0.0" };
  return restoreSnapshot(
    { from: "snapshot", to, name: "n9", peerAddress: "127.0.0.1:7401", raisedBy: undefined },
    encodeSnapshotFile({ ...origin, revision: 2, history: null, stateBytes: state.length }, [state]),
  );
}

it("restores large values", async () => {
  await restore();
  expect(contentIn(join(to, "state.db"))).toMatchObject({
    entries: [{ value: largeValue(1) }, { value: largeValue(2) }],
  });
});

it("rejects a large value that was damaged before the snapshot was made, as an inspection does", async () => {
  sql(file, "UPDATE large_value SET bytes = zeroblob(10000) WHERE seq = 2");
  const damage = "the value of change 2 does not match its checksum";
  await expect(restore()).rejects.toThrow(damage);
  expect(readdirSync(to)).toEqual([]);
  expect(inspectState(file).damage).toContain(damage);
});

it("reports a newer state format as such, not as damage", async () => {
  sql(file, "PRAGMA user_version = 99");
  await expect(restore()).rejects.toMatchObject({ name: "UnusableDataDirectory" });
  expect(() => inspectState(file)).toThrow(`${file} has state format 99`);
});
