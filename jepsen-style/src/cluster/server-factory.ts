import { join } from "node:path";
import { serverCommand } from "#common/launcher/server-command";
import { programFile } from "#common/package-files";
import type { Certificates } from "./security.ts";
import { ServerProcess } from "./server-process.ts";
import { UnsyncedWrites } from "./unsynced-writes.ts";
import { WallClocks } from "./wall-clocks.ts";

/** Settings shared by all servers of a cluster. */
export interface ServerFactoryOptions {
  /** Directory for data and logs. */
  readonly directory: string;
  /** The name of a bug to inject into the servers through QUORATE_UNSAFE_TEST. */
  readonly unsafeTest: string | undefined;
  /** Path of the server program; undefined for the installed one. */
  readonly program: string | undefined;
  /** Controls the servers' wall clocks; undefined if the run does not change them. */
  readonly clocks: WallClocks | undefined;
  /** Records the servers' unsynced writes; undefined if the run does not simulate power loss. */
  readonly unsynced: UnsyncedWrites | undefined;
  /** Issues the servers' certificates; undefined without TLS. */
  readonly certificates: Certificates | undefined;
}

/** Limits so low that followers get snapshots and history is compacted within a minute. */
export const KEPT_FLAGS = ["--log-entries-kept", "500", "--history-revisions-kept", "2000"];

/** Creates the servers of a cluster. The caller starts and stops them. */
export class ServerFactory {
  readonly #options: ServerFactoryOptions;

  constructor(options: ServerFactoryOptions) {
    this.#options = options;
  }

  /** The data directory of the node. */
  dataDirectoryOf(name: string): string {
    return join(this.#options.directory, "data", name);
  }

  /** Creates a server with these flags in addition to the common ones. */
  async make(name: string, flags: readonly string[]): Promise<ServerProcess> {
    const { directory, unsafeTest, program, clocks, unsynced, certificates } = this.#options;
    const defect = unsafeTest === undefined ? {} : { QUORATE_UNSAFE_TEST: unsafeTest };
    const allFlags = [
      ...["--name", name, "--data-dir", this.dataDirectoryOf(name)],
      ...KEPT_FLAGS,
      ...flags,
      ...((await certificates?.issue(name)) ?? []),
    ];
    return new ServerProcess({
      name,
      command: serverCommand(
        program ?? programFile("server/main"),
        allFlags,
        process.env,
        unsynced === undefined ? [] : UnsyncedWrites.nodeOptions,
      ),
      env: { ...defect, ...clocks?.environmentOf(name), ...unsynced?.environmentOf(name) },
      logPath: join(directory, "logs", `${name}.log`),
      leftoversOf: clocks === undefined ? () => [] : WallClocks.leftoversOf,
    });
  }
}
