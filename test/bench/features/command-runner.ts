import assert from "node:assert/strict";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition } from "#proto";
import { KV, TxnRequestSchema } from "#proto/etcd";
import { connect } from "#sdk";
import { times } from "../load/loop.ts";
import { VALUE } from "../load/scenario.ts";
import { UnaryConnection } from "../load/unary-connection.ts";
import { run } from "../storage/programs.ts";
import type { Installed, System } from "../systems/system.ts";
import type { CommandName, Row } from "./rows.ts";
import type { OpenRow, Runner } from "./turns.ts";

const DIRECTORY = "/app";
/** The start of each key's last part. No value contains it, so it counts the keys in a listing. */
const KEY_NAME = "key-";
/** Puts in each transaction that fills a cluster; a UnaryConnection sends a call as one frame, of at most 16 KiB. */
const FILL_BATCH = 50;
const FILL_CONNECTIONS = 10;

const keysOf = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${DIRECTORY}/${KEY_NAME}${String(i).padStart(8, "0")}`);

/** Runs a command once, verifies its result, and returns its milliseconds. */
type Measurement = () => Promise<number>;

/** Runs the commands of `quorate` or etcdctl, each timed from the start of its process to its exit. */
export class CommandRunner implements Runner<CommandName> {
  readonly client: string;
  readonly #installed: Installed;
  readonly #program: readonly string[];
  readonly #file = join(mkdtempSync(join(tmpdir(), "commands-")), "data");
  /** The cluster that commands read. Rows of the same size share it. */
  #source: { readonly keys: number; readonly system: System } | undefined;

  /** `cli` is the file of the `quorate` command that belongs to the system. etcd has none. */
  constructor(installed: Installed, cli: string | undefined) {
    this.client = cli === undefined ? "etcdctl" : "quorate";
    this.#installed = installed;
    this.#program = cli === undefined ? ["etcdctl", "--command-timeout", "10m"] : [process.execPath, cli];
  }

  async open({ name, data }: Row<CommandName>): Promise<OpenRow | undefined> {
    const measure = await (this.#installed.name === "etcd"
      ? this.#etcdctl(name, data)
      : this.#quorate(name, data));
    return measure && { measure };
  }

  async #quorate(name: CommandName, keys: number): Promise<Measurement> {
    switch (name) {
      case "ls":
        return this.#listing(keys, KEY_NAME, ["ls", DIRECTORY]);
      case "export":
        return this.#listing(keys, '"value":', ["export", DIRECTORY]);
      case "import": {
        const value = Buffer.from(VALUE).toString();
        const lines = keysOf(keys).map((key) => `${JSON.stringify({ key, value })}\n`);
        writeFileSync(this.#file, lines.join(""));
        return this.#loading(keys, ["import", this.#file]);
      }
      case "snapshot-save":
        return this.#saving(keys, ["snapshot", "save", this.#file]);
      case "backup-create":
        return this.#saving(keys, ["backup", "create", this.#file]);
      case "backup-restore": {
        const save = await this.#quorate("backup-create", keys);
        await save();
        return this.#loading(keys, ["backup", "restore", this.#file]);
      }
    }
  }

  async #etcdctl(name: CommandName, keys: number): Promise<Measurement | undefined> {
    const get = ["get", `${DIRECTORY}/`, "--prefix"];
    switch (name) {
      case "ls":
        return this.#listing(keys, KEY_NAME, [...get, "--keys-only"]);
      case "export":
        return this.#listing(keys, '"value":', [...get, "-w", "json"]);
      case "snapshot-save":
        return this.#saving(keys, ["snapshot", "save", this.#file]);
      // etcdctl has no logical backup, and cannot load a file into a running cluster.
      case "backup-create":
      case "import":
      case "backup-restore":
        return undefined;
    }
  }

  /** A command that prints `mark` once for each key. */
  async #listing(keys: number, mark: string, args: readonly string[]): Promise<Measurement> {
    const source = await this.#filled(keys);
    return async () => {
      const { ms, output } = await this.#timed(source, args);
      assert.equal(output.split(mark).length - 1, keys, "the command did not print each key once");
      return ms;
    };
  }

  /** A command that writes the file. */
  async #saving(keys: number, args: readonly string[]): Promise<Measurement> {
    const source = await this.#filled(keys);
    return async () => {
      rmSync(this.#file, { force: true });
      const { ms } = await this.#timed(source, args);
      assert.ok(statSync(this.#file).size > keys, "the backup is too small to hold the keys");
      return ms;
    };
  }

  /** A command that loads the file into a new cluster. */
  #loading(keys: number, args: readonly string[]): Measurement {
    return async () => {
      await using target = await this.#installed.start();
      const { ms } = await this.#timed(target, args);
      await using client = await connect(target.endpoints, { session: false });
      assert.equal((await client.stat(DIRECTORY)).keys, keys, "the command did not write every key");
      return ms;
    };
  }

  async #timed(system: System, args: readonly string[]): Promise<{ ms: number; output: string }> {
    const { leader } = await system.status();
    // etcdctl does not look for the leader, and saves a snapshot only from a single endpoint.
    const endpoints = system.name === "etcd" ? (system.endpoints[leader] ?? "") : system.endpoints.join();
    const beganMs = performance.now();
    const output = await run([...this.#program, ...args, "--endpoints", endpoints]);
    return { ms: performance.now() - beganMs, output };
  }

  async #filled(keys: number): Promise<System> {
    if (this.#source?.keys === keys) return this.#source.system;
    await this[Symbol.asyncDispose]();
    await using stack = new AsyncDisposableStack();
    const system = stack.use(await this.#installed.start());
    await fill(system, keysOf(keys));
    stack.move();
    this.#source = { keys, system };
    return system;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#source?.system[Symbol.asyncDispose]();
    this.#source = undefined;
  }
}

/** Writes the keys through the etcd API, which every system has. */
async function fill(system: System, keys: readonly string[]): Promise<void> {
  const { txn } = grpcServiceDefinition(KV);
  const leader = (system.etcdEndpoints ?? system.endpoints)[(await system.status()).leader] ?? "";
  const batches = Array.from({ length: Math.ceil(keys.length / FILL_BATCH) }, (_, i) =>
    keys.slice(i * FILL_BATCH, (i + 1) * FILL_BATCH),
  ).values();
  await times(FILL_CONNECTIONS, async () => {
    const connection = new UnaryConnection(leader, txn.path);
    using _closed = { [Symbol.dispose]: () => connection.close() };
    for (const batch of batches) {
      const success = batch.map((key) => ({
        request: { case: "requestPut", value: { key: Buffer.from(key), value: VALUE } } as const,
      }));
      const bytes = await connection.call(txn.requestSerialize(create(TxnRequestSchema, { success })));
      assert.ok(bytes > 0, `${system.title} rejected a transaction`);
    }
  });
}
