import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decodeBatch } from "../../server/src/codec/command-codec.ts";
import { inspectState } from "../../server/src/repair/state-inspection.ts";
import { StateMachine } from "../../server/src/state-machine/index.ts";
import { scanLog } from "../../server/src/storage/log/log-scan.ts";

/**
 * Applies the whole log of a recorded single node to an empty state, and reports if that does not give the
 * state that the release stored. The first segment still holds the entries that the log has dropped.
 */
export function brokenReplay(dataDir: string): string[] {
  // Data format 2 has deleted those entries.
  if (existsSync(join(dataDir, "log.db"))) return [];
  const { found, damage } = inspectState(join(dataDir, "state.db"));
  if (found === undefined) return [`the stored state cannot be read: ${damage}`];
  const machine = new StateMachine({ change: () => undefined });
  const segment = readFileSync(join(dataDir, "log", "000000000001.log"));
  scanLog({ numbers: [1], name: String, read: () => segment }, (record) => {
    if (record.kind !== "entry" || record.entry.index > found.machine.appliedIndex) return;
    const { index, term, kind } = record.entry;
    const data = Buffer.from(record.entry.data);
    const batch = kind === "commands" ? decodeBatch(data) : undefined;
    machine.apply(
      index,
      term,
      batch?.commands ?? [],
      kind === "configuration" ? data : undefined,
      batch?.stamp,
    );
  });
  return machine.hash === found.machine.hash ? [] : ["replaying the stored log gives another state"];
}
