import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeBatch, encodeBatch } from "../codec/command-codec.ts";
import { clusterIdOf, memberIdOf } from "../node/members/first-members.ts";
import { StateKeeper } from "../node/state/state-keeper.ts";
import { encodeConfiguration, type LogEntry } from "../raft/index.ts";
import type { CommandBody } from "../state-machine/command.ts";
import { openDataDirectory } from "../storage/data-directory.ts";
import { diskStorage } from "../storage/disk-storage.ts";
import type { Identity } from "../storage/identity/identity-file.ts";
import { LogStore } from "../storage/log/log-store.ts";

const names = ["n1", "n2", "n3"];
const clusterId = clusterIdOf(
  "test",
  names.map((name) => ({ name, address: "" })),
);
const founders = names
  .map((name, at) => ({ id: memberIdOf(clusterId, name), name, address: `10.0.0.${at + 1}:7401` }))
  .sort((a, b) => a.id - b.id);

/** The term that a survivor was in. */
export const TERM = 3;

/** The id of a survivor's history. */
export const HISTORY = "00112233aabbccdd";

/** The identity of a survivor. */
export const identity: Identity = {
  clusterId,
  memberId: memberIdOf(clusterId, "n1"),
  name: "n1",
  incarnation: "0123456789abcdef0123456789abcdef",
  standing: "formed",
  starts: 2,
  nonces: ["00000001"],
  founders,
};

/** Builds a client put command. */
export function put(key: string, value: string, lease = 0): CommandBody {
  const options = { sequential: false, returnPrevious: false, ignoreValue: false, ignoreLease: false };
  return { kind: "put", key, value: Buffer.from(value), lease, ...options };
}

/** The data directory of a node that was killed, in a temporary folder, made with the node's own code. */
export class Survivor implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), "quorate-repair-"));
  readonly path = join(this.folder, "n1");

  /**
   * The commands `applied` are in the log, one entry each, and applied to the state; `logged` are only in the
   * log, since the node was killed before it learned that they were committed.
   */
  static async make(
    applied: readonly CommandBody[],
    logged: readonly CommandBody[] = [],
    segmentBytes = 16_384,
  ): Promise<Survivor> {
    const survivor = new Survivor();
    const directory = openDataDirectory(survivor.path);
    const state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
    const log = new LogStore(directory.logFolder, { segmentBytes });
    log.belongTo(identity.incarnation, false);
    log.write({ term: TERM, vote: identity.memberId }, []);
    const begin: readonly CommandBody[] = [{ kind: "historyId", id: HISTORY }];
    for (const entry of entriesOf([...begin, ...applied, ...logged])) {
      log.write(undefined, [entry]);
      const { index, term, kind, data } = entry;
      if (index > CONFIGURATION_INDEX + begin.length + applied.length) continue;
      const commands = kind === "commands" ? decodeBatch(data).commands : [];
      state.machine.apply(index, term, commands, kind === "configuration" ? data : undefined);
    }
    await state.close();
    log.close();
    await log.idle;
    directory.identityFile.write(identity);
    writeFileSync(directory.lockFile, "");
    return survivor;
  }

  /** Returns the path of a file in the data directory. */
  file(name: string): string {
    return join(this.path, name);
  }

  /** Returns the contents of every file in the data directory. */
  content(): Map<string, string> {
    const files = readdirSync(this.path, { recursive: true, withFileTypes: true });
    return new Map(
      files
        .filter((each) => each.isFile())
        .map(({ parentPath, name }) => join(parentPath, name))
        .map((file) => [file, readFileSync(file).toString("base64")]),
    );
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Index of the configuration, the first entry of every log. */
const CONFIGURATION_INDEX = 1;

function entriesOf(bodies: readonly CommandBody[]): LogEntry[] {
  const members = founders.map((founder) => ({ ...founder, role: "voter" as const }));
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined };
  const data = [
    encodeConfiguration({ members }),
    ...bodies.map((body) => encodeBatch({ origin: 1n, batchId: 1, commands: [{ ...command, body }] })),
  ];
  return data.map((each, at) => ({
    index: CONFIGURATION_INDEX + at,
    term: TERM,
    data: each,
    kind: at === 0 ? "configuration" : "commands",
  }));
}
