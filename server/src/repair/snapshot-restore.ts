import { writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { type SnapshotHeader, SnapshotReader } from "#common/backup/snapshot-file";
import { decodeConfiguration } from "../raft/index.ts";
import { StateMachine } from "../state-machine/index.ts";
import { type DataDirectory, requireTls } from "../storage/data-directory.ts";
import { requireDiskSupport } from "../storage/disk-support.ts";
import { CorruptData, NotEnoughSpace, UnusableDataDirectory } from "../storage/errors.ts";
import { checkFreeSpace } from "../storage/free-space.ts";
import { StateFile } from "../storage/state/state-file.ts";
import { withDamageDetection } from "../storage/state/state-verification.ts";
import { InPlace } from "./in-place.ts";
import { foundCluster, RAISED_BY } from "./new-cluster.ts";
import { checkEmpty, checkMember, fillDirectory } from "./recovery.ts";
import type { Recovered, RestoreOptions } from "./report.ts";

/**
 * Makes the data directory of a new cluster of one member from the pieces of a snapshot file, with invariants
 * 3 to 5 of `recover`. The state is written once and loaded once, and SQLite opens it only after its checksum
 * has been verified. A failure leaves the directory as it was.
 * @throws InvalidSnapshot; CorruptData when the state in it is damaged.
 * @throws UnusableDataDirectory when the directory is not empty or has too little space.
 */
export async function restoreSnapshot(
  options: RestoreOptions,
  pieces: AsyncIterable<Uint8Array>,
): Promise<Recovered> {
  requireDiskSupport();
  checkMember(options);
  using inPlace = options.inPlace === true ? InPlace.open(options.to) : undefined;
  if (inPlace === undefined) checkEmpty(options.to);
  return await fillDirectory(inPlace ?? options.to, (directory) =>
    foundCluster(options, directory, async (renew) => {
      const { member, history, needsTls } = await extract(pieces, directory);
      if (needsTls) requireTls(directory.path);
      const store = StateFile.open(directory.stateFile);
      try {
        const image = withDamageDetection(options.from, () => store.load());
        if (image === undefined) throw new CorruptData(`${options.from} holds no state`);
        // Loading skips large values, which older versions did not verify when they saved a snapshot.
        store.verify();
        const { appliedTerm: term, appliedIndex: index, configuration } = image.meta;
        const members = configuration.length === 0 ? [] : decodeConfiguration(configuration).members;
        const machine = withDamageDetection(options.from, () => StateMachine.restore(image, store));
        const saved = machine.revision;
        const revision = saved + (options.raisedBy ?? RAISED_BY);
        const begin = renew(machine, { lastTerm: term, revision });
        store.write(machine.takeDelta());
        store.sync();
        const record = {
          ...{ time: new Date().toISOString(), from: options.from, member, memberId: "", clusterId: "" },
          ...{ history, last: { term, index }, members: members.map(({ name }) => name) },
          revision: saved,
        };
        return {
          begin,
          record,
          members: members.map(({ name, address }) => ({ name, address })),
          revision,
          keys: machine.keyCount,
          leases: machine.leaseCount,
          authentication: machine.auth.isOn,
        };
      } finally {
        store.close();
      }
    }),
  );
}

/** Writes the snapshot's state into the directory, durably. */
async function extract(
  pieces: AsyncIterable<Uint8Array>,
  { path, stateFile }: DataDirectory,
): Promise<SnapshotHeader> {
  let isChecked = false;
  const reader = new SnapshotReader();
  await using file = await open(stateFile, "wx", 0o600);
  for await (const piece of pieces) {
    const state = reader.add(piece);
    if (!isChecked && reader.header !== undefined) {
      checkSpace(path, reader.header.stateBytes);
      isChecked = true;
    }
    writeFileSync(file.fd, state);
  }
  const header = reader.end();
  await file.sync();
  return header;
}

function checkSpace(path: string, bytes: number): void {
  try {
    checkFreeSpace(path, "a snapshot", bytes);
  } catch (cause) {
    if (!(cause instanceof NotEnoughSpace)) throw cause;
    throw new UnusableDataDirectory(`${cause.message}: choose a larger disk`, { cause });
  }
}
