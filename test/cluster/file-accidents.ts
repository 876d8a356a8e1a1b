import { existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { Quorate } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** The accidents, as the columns of the table in server/src/storage/README.md name them. */
export const accidents = ["deleted", "truncated"] as const;
type Accident = (typeof accidents)[number];

/** A row of that table: the files, and the outcome of each accident. */
export interface Rule extends Readonly<Record<Accident, string>> {
  readonly files: string;
}

const readme = readFileSync(new URL("../../server/src/storage/README.md", import.meta.url), "utf8");

/** The rule for each file of a data directory. */
export const rules: readonly Rule[] = Array.from(
  readme.matchAll(/^\| (`.+?) \| (.+?) \| (.+?) \|/gm),
  ([, files = "", deleted = "", truncated = ""]) => ({ files, deleted, truncated }),
);

/** The place of each kind of segment, counted from the newest file. */
const SEGMENTS = { "older one": -3, "current one": -2, "next one": -1 };

function segmentsIn(directory: string): string[] {
  const names = readdirSync(join(directory, "log")).filter((name) => name.endsWith(".log"));
  return names.sort().map((name) => join(directory, "log", name));
}

const namesOf = ({ files }: Rule): string[] => files.match(/(?<=`)[^`, ]+(?=`)/g) ?? [];

function pathsOf(rule: Rule, directory: string): string[] {
  const place = Object.entries(SEGMENTS).find(([kind]) => rule.files.endsWith(kind))?.[1];
  if (place === undefined) return namesOf(rule).map((name) => join(directory, name));
  return [segmentsIn(directory).at(place) ?? ""];
}

/** A cluster of three whose files suffer accidents, and the writes that it has acknowledged. */
export class AccidentScene implements AsyncDisposable {
  readonly #cluster: LocalCluster;
  readonly #keys: string[] = [];

  private constructor(cluster: LocalCluster) {
    this.#cluster = cluster;
  }

  static async start(): Promise<AccidentScene> {
    return new AccidentScene(await LocalCluster.start({ flags: ["--election-timeout-ms", "2000"] }));
  }

  /** Does one thing to the files of these rules, on the leader or on all members, and checks the outcomes. */
  async check(chosen: readonly Rule[], accident: Accident, members: "one" | "all"): Promise<void> {
    const cluster = this.#cluster;
    const outcomes = new Set(chosen.map((rule) => rule[accident]));
    expect(["harmless", "repaired", "may exit", "stops writes"]).toEqual(
      expect.arrayContaining([...outcomes]),
    );
    const hasSegments = chosen.some(({ files }) => files.includes("log/"));
    if (hasSegments) await this.#fillSegments();
    await this.#write();
    const victims = members === "one" ? [await cluster.waitForLeader()] : [0, 1, 2];
    const repairs = victims.map((index) => this.#damage(index, chosen, accident));
    if (outcomes.has("stops writes")) return await this.#checkStopped(victims);
    if (outcomes.has("may exit")) await this.#supervised(() => this.#write());
    else await this.#write();
    for (const isRepaired of repairs) await eventually(isRepaired, () => `the repair:\n${cluster.logEnds()}`);
    // Alone, the next segment is needed only when the current one is full.
    if (chosen.every(({ files }) => files.endsWith("next one"))) await this.#fillSegments();
    if (!outcomes.has("may exit")) expect([0, 1, 2].filter((index) => !cluster.isRunning(index))).toEqual([]);
    await this.#supervised(() => this.#checkData());
    await this.#restart();
    await this.#checkData();
  }

  /** Returns a function that tells whether the node has repaired what it should. */
  #damage(index: number, chosen: readonly Rule[], accident: Accident): () => boolean {
    const { dataDir } = this.#cluster.node(index);
    const known = [...rules.flatMap(namesOf), "log", "lock-journal"];
    expect(known).toEqual(
      expect.arrayContaining(readdirSync(dataDir).filter((name) => !name.endsWith(".new"))),
    );
    const logged = this.#cluster.log(index).length;
    const files = chosen.flatMap((rule) => pathsOf(rule, dataDir).map((path) => ({ rule, path })));
    for (const { rule, path } of files) {
      // Most of these exist only for a moment, or after a command.
      if (rule.deleted === "harmless" && !existsSync(path)) writeFileSync(path, "content");
      if (accident === "deleted") rmSync(path);
      else truncateSync(path);
    }
    const repaired = files.filter(({ rule }) => rule[accident] === "repaired").map(({ path }) => path);
    return () => {
      const log = this.#cluster.log(index).slice(logged);
      return repaired.every((path) =>
        path.endsWith(".log")
          ? log.includes("the log is complete again") && !existsSync(path)
          : log.includes(path.replace(/-shm$/, "-wal")) && existsSync(path),
      );
    };
  }

  async #checkStopped(victims: readonly number[]): Promise<void> {
    const cluster = this.#cluster;
    for (const index of victims) {
      await eventually(async () => (await cluster.answer(index)).filesLost, "the loss to be noticed");
      await eventually(() => cluster.log(index).includes("this node acknowledges no writes"), "the advice");
    }
    const flags = ["--endpoints", cluster.endpoints.join(), "--output", "json"];
    expect((await cli(["doctor", ...flags])).stdout).toContain("so it acknowledges no writes");
    if (victims.length === cluster.size) {
      await using client = await cluster.connect({ session: false });
      await expect(client.delete("/keys/0", { timeoutMs: 500 })).rejects.toThrow();
      const { stdout, stderr } = await cli(["backup", "create", join(cluster.dir, "backup"), ...flags]);
      expect(stdout, stderr).toMatch(new RegExp(`"keys": ?${this.#keys.length}\\b`));
      return;
    }
    await this.#write();
    await this.#checkData();
    await this.#restart(victims);
    await this.#checkData();
  }

  /** Writes until every node has an older segment, and has prepared the next one. */
  async #fillSegments(): Promise<void> {
    const cluster = this.#cluster;
    await using client = await cluster.connect({ session: false });
    const directories = [0, 1, 2].map((index) => cluster.node(index).dataDir);
    const before = directories.map((directory) => segmentsIn(directory).at(-1));
    const isFilled = (directory: string, at: number): boolean => {
      const segments = segmentsIn(directory);
      const newest = segments.at(-1) ?? "";
      return segments.length >= 3 && newest !== before[at] && readFileSync(newest)[0] === 0;
    };
    // A put whose condition fails fills the log, and not the state.
    await eventually(async () => {
      await fillLog(client);
      await cluster.waitForAgreement();
      return directories.every(isFilled);
    }, "three segments");
  }

  async #write(): Promise<void> {
    await using client = await this.#cluster.connect({ session: false });
    for (let count = 0; count < 5; count++) {
      const key = `/keys/${this.#keys.length}`;
      await eventuallyPasses(() => client.put(key, key));
      this.#keys.push(key);
    }
  }

  async #checkData(): Promise<void> {
    await this.#write();
    await using client = await this.#cluster.connect({ session: false });
    await eventuallyPasses(async () => {
      const entries = await Promise.all(this.#keys.map((key) => client.get(key)));
      expect(entries.map((entry) => entry?.text())).toEqual(this.#keys);
    });
  }

  /** Starts the nodes that exit during `work` again, as systemd does. */
  async #supervised(work: () => Promise<void>): Promise<void> {
    const cluster = this.#cluster;
    const timer = setInterval(() => {
      for (const index of [0, 1, 2]) if (!cluster.isRunning(index)) cluster.launch(index);
    }, 100);
    await work().finally(() => clearInterval(timer));
  }

  /** Kills and starts all nodes. Each must come back, except the `lost` ones. */
  async #restart(lost: readonly number[] = []): Promise<void> {
    const cluster = this.#cluster;
    await Promise.all([0, 1, 2].map((index) => cluster.kill(index)));
    for (const index of [0, 1, 2]) {
      cluster.node(index).crash = undefined;
      if (!lost.includes(index)) cluster.launch(index);
    }
    await cluster.waitForAgreement();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cluster[Symbol.asyncDispose]();
  }
}

async function fillLog(client: Quorate): Promise<void> {
  await client
    .put("/keys/0", new Uint8Array(2 ** 20).fill(1), { ifModRevision: 2 ** 40 })
    .catch(() => undefined);
}
