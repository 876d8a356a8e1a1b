import { open, readdir, rename, rm, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { makePrivateDirectory } from "#common/make-directory";
import { isSyncUnsupported } from "#common/sync-path";
import { blockBytesLater } from "../storage/block-bytes.ts";

/** A backup in the folder. */
export interface KeptBackup {
  readonly file: string;
  /** Start time of the backup in Unix milliseconds, with one-second precision. */
  readonly madeMs: number;
}

/**
 * The folder in which a node keeps its backups. All access is asynchronous: the folder may be on another
 * machine's disk, which may hang.
 *
 * Invariant: a file gets its name only once it is complete and durable.
 */
export class BackupFolder {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * The backups with a history ID, ordered by how close their start time is to `aroundMs`. For the current
   * time, that is newest first unless a clock was wrong. Other histories are excluded, so that a cluster that
   * lost its data and started over never deletes its earlier backups.
   */
  async list(history: string, aroundMs: number): Promise<KeptBackup[]> {
    const names = await readdir(this.#path).catch(() => {
      makePrivateDirectory(this.#path);
      return readdir(this.#path);
    });
    return this.#byHistory(names, aroundMs).get(history) ?? [];
  }

  /** Returns the files of all backups but the newest, of one history or of each. */
  async superseded(only?: string): Promise<string[]> {
    const histories = this.#byHistory(await readdir(this.#path).catch(() => []), Date.now());
    const chosen = only === undefined ? [...histories.values()] : [histories.get(only) ?? []];
    return chosen.flatMap((backups) => backups.slice(1)).map(({ file }) => file);
  }

  /**
   * Adds a backup for the given history ID, started at `madeMs`. `write` fills a temporary file, which is
   * removed if `write` fails.
   */
  async add(
    history: string,
    madeMs: number,
    node: string,
    write: (draft: string) => Promise<void>,
  ): Promise<KeptBackup> {
    const time = new Date(madeMs).toISOString().replace(/[-:]|\.\d+/g, "");
    const file = join(this.#path, `quorate-${history}-${time}.quorate`);
    const draft = this.#draftOf(history, node);
    try {
      await write(draft);
      await rename(draft, file);
      await this.#sync();
      return { file, madeMs: timeOf(time) };
    } catch (error) {
      await this.removeDraft(history, node);
      throw error;
    }
  }

  /** Deletes the temporary file of a node's backup that failed or was killed. Never rejects. */
  async removeDraft(history: string, node: string): Promise<void> {
    await rm(this.#draftOf(history, node), { force: true }).catch(() => undefined);
  }

  /**
   * Deletes all but `kept` backups with a history ID. It keeps the backup started at `newestMs` and those
   * closest to it in time, so backups dated in the future by a wrong clock never displace new ones.
   */
  async removeOld(history: string, newestMs: number, kept: number): Promise<void> {
    for (const { file } of (await this.list(history, newestMs)).slice(kept)) await rm(file, { force: true });
  }

  /** @throws Error if writing `bytes` would leave less than `spareBytes` free on the folder's disk. */
  async checkFreeSpace(bytes: number, spareBytes: number): Promise<void> {
    const disk = await statfs(this.#path);
    const freeBytes = disk.bavail * (await blockBytesLater(this.#path, disk));
    if (freeBytes >= bytes + spareBytes) return;
    const wanted = bytes === 0 ? "" : `a backup needs about ${bytes}, and `;
    throw new Error(
      `${freeBytes} bytes are free in ${this.#path}: ${wanted}${spareBytes} must stay free (for --disk-space-min-bytes and, on the data disk, a copy of the state). Free some space, or keep fewer backups (--backups-kept)`,
    );
  }

  #draftOf(history: string, node: string): string {
    return join(this.#path, `${history}-${node}.part`);
  }

  #byHistory(names: readonly string[], aroundMs: number): Map<string, KeptBackup[]> {
    const found = names.flatMap((name) => {
      const [, history, time = ""] = /^quorate-([0-9a-f]{16})-(\d{8}T\d{6}Z)\.quorate$/.exec(name) ?? [];
      return history === undefined ? [] : [{ history, file: join(this.#path, name), madeMs: timeOf(time) }];
    });
    const distanceMs = ({ madeMs }: KeptBackup): number => Math.abs(aroundMs - madeMs);
    found.sort((a, b) => distanceMs(a) - distanceMs(b));
    return Map.groupBy(found, ({ history }) => history);
  }

  async #sync(): Promise<void> {
    try {
      await using directory = await open(this.#path, "r");
      await directory.sync();
    } catch (error) {
      if (!isSyncUnsupported(error)) throw error;
    }
  }
}

/** Returns the size of a file in bytes. */
export async function sizeOf(file: string): Promise<number> {
  return (await stat(file)).size;
}

/** Parses a timestamp such as `20261231T235959Z`. */
function timeOf(time: string): number {
  return Date.parse(time.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)/, "$1-$2-$3:$4:"));
}
