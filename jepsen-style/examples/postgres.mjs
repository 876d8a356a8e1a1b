// A complete test of a real system. It starts PostgreSQL and three client processes, which read and append to
// lists in serializable transactions. It kills a client, crashes the server, reads every list, and checks the
// histories. It needs `npm install quorate pg`, and PostgreSQL's `pg_config` on the PATH or its folder in PGBIN.
//   node postgres.mjs                          # ok
//   node postgres.mjs synchronous_commit=off   # illegal, unless the crash happens to lose no commit
// Each argument is a setting of the server. The histories go to a new folder, postgres-histories-XXXXXX.
import { execFileSync, fork, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { chownSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { checkFile, Recorder } from "quorate/checker";

const CLIENTS = 3;
/** The commits to wait for before each fault, and before the final reads. */
const COMMITS_PER_PHASE = 100;
/** A client moves on to a new key after this many transactions, so that the lists stay short. */
const TRANSACTIONS_PER_KEY = 20;
const ACTIVE_KEYS = 4;

/** A serialization failure or a deadlock aborts the transaction. After other errors it may have committed. */
const isFailure = (error) => error.code === "40001" || error.code === "40P01";

async function connect(host) {
  const client = new pg.Client({ host, port: 5432, user: "test", database: "postgres", ssl: false });
  // A query on a broken connection fails with its own error.
  client.on("error", () => undefined);
  await client.connect();
  return client;
}

/** Runs steps such as ["append", key, element] and ["r", key, null], and returns them with the lists read. */
function transact(recorder, client, steps) {
  return recorder.record({ f: "txn", input: steps, backend: client.processID }, async () => {
    const results = [];
    await client.query("BEGIN ISOLATION LEVEL SERIALIZABLE");
    for (const [f, key, element] of steps) {
      if (f === "r") {
        const { rows } = await client.query("SELECT list FROM lists WHERE key = $1", [key]);
        results.push([f, key, rows[0]?.list ?? []]);
      } else {
        await client.query(
          "INSERT INTO lists VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET list = lists.list || $2",
          [key, [element]],
        );
        results.push([f, key, element]);
      }
    }
    await client.query("COMMIT");
    return results;
  });
}

/** A client process. Its name makes its elements unique. It reports each commit, until its parent is gone. */
async function runClient({ name, host, file, firstKey }) {
  process.on("disconnect", () => process.exit());
  const recorder = new Recorder({ file, isFailure });
  let client;
  for (let number = 0; ;) {
    client ??= await connect(host).catch(() => sleep(50));
    if (client === undefined) continue;
    const oldestKey = firstKey + Math.floor(++number / TRANSACTIONS_PER_KEY);
    const steps = Array.from({ length: randomInt(1, 4) }, (_, at) => {
      const key = oldestKey + randomInt(ACTIVE_KEYS);
      return randomInt(2) === 0 ? ["r", key, null] : ["append", key, `${name}.${number}.${at}`];
    });
    process.send({ oldestKey });
    try {
      await transact(recorder, client, steps);
      process.send({ hasCommitted: true });
    } catch {
      // Closing the connection also rolls back its transaction.
      await client.end();
      client = undefined;
    }
  }
}

/** A PostgreSQL server on a Unix socket in a temporary folder. */
class Server {
  host = mkdtempSync(join(tmpdir(), "postgres-"));
  #programs = process.env.PGBIN ?? execFileSync("pg_config", ["--bindir"], { encoding: "utf8" }).trim();
  // PostgreSQL refuses to run as root.
  #options = { cwd: this.host, ...(process.getuid() === 0 && { uid: 65_534, gid: 65_534 }) };
  #process;

  create() {
    if (this.#options.uid !== undefined) chownSync(this.host, this.#options.uid, this.#options.gid);
    const flags = ["-D", "data", "-U", "test", "-A", "trust", "--no-sync"];
    execFileSync(join(this.#programs, "initdb"), flags, this.#options);
  }

  /** Resolves with a connection once the server accepts one. */
  async start(settings) {
    const all = ["listen_addresses=", "port=5432", "deadlock_timeout=20ms", ...settings];
    const flags = ["-D", "data", "-k", this.host, ...all.flatMap((setting) => ["-c", setting])];
    this.#process = spawn(join(this.#programs, "postgres"), flags, this.#options);
    let log = "";
    this.#process.stderr.on("data", (text) => (log += text));
    while (isRunning(this.#process)) {
      const client = await connect(this.host).catch(() => sleep(50));
      if (client !== undefined) return client;
    }
    throw new Error(`PostgreSQL did not start: ${log}`);
  }

  /** An immediate shutdown ends every process of the server without a checkpoint, as a crash does. */
  crash() {
    return kill(this.#process, "SIGQUIT");
  }

  async [Symbol.asyncDispose]() {
    if (this.#process !== undefined) await this.crash();
    rmSync(this.host, { recursive: true });
  }
}

const isRunning = (child) => child.exitCode === null && child.signalCode === null;

async function kill(child, signal) {
  if (isRunning(child) && child.kill(signal)) await once(child, "exit");
}

async function runTest(settings) {
  await using server = new Server();
  server.create();
  const setup = await server.start(settings);
  await setup.query("CREATE TABLE lists (key int PRIMARY KEY, list text[]); CHECKPOINT");
  await setup.end();

  const folder = mkdtempSync("postgres-histories-");
  const recorder = new Recorder({ file: join(folder, "main.jsonl"), isFailure });
  const clients = [];
  let [commits, newestKey] = [0, 0];
  await using cleanUp = new AsyncDisposableStack();
  const startClient = () => {
    const name = `c${clients.length}`;
    const task = { name, host: server.host, file: join(folder, `${name}.jsonl`), firstKey: newestKey };
    const child = fork(import.meta.filename, [JSON.stringify(task)]);
    child.on("message", ({ oldestKey = 0, hasCommitted }) => {
      newestKey = Math.max(newestKey, oldestKey);
      if (hasCommitted) commits += 1;
    });
    cleanUp.defer(() => kill(child, "SIGKILL"));
    clients.push(child);
  };
  const work = async () => {
    for (const goal = commits + COMMITS_PER_PHASE; commits < goal; await sleep(10)) {
      if (clients.some(({ exitCode }) => exitCode !== null)) throw new Error("a client has failed");
    }
  };

  for (let n = 0; n < CLIENTS; n++) startClient();
  await work();
  recorder.fault("kill-client");
  await kill(clients[0], "SIGKILL");
  startClient();
  await work();
  recorder.fault("start-crash");
  await server.crash();
  const reader = await server.start(settings);
  recorder.fault("stop-crash");
  await work();
  await cleanUp.disposeAsync();

  // Without final reads, the loss of the last appends to a list would go unnoticed.
  for (let key = 0; key <= newestKey + ACTIVE_KEYS;) {
    try {
      await transact(recorder, reader, [["r", key, null]]);
      key += 1;
    } catch (error) {
      if (!isFailure(error)) throw error;
      await reader.query("ROLLBACK");
    }
  }
  await reader.end();

  const [file, ...moreFiles] = readdirSync(folder).map((name) => join(folder, name));
  const { verdict, explanation } = await checkFile({ file, moreFiles, model: { name: "list-append" } });
  console.log(explanation);
  console.log(`For a report: npx quorate-jepsen check --model list-append ${folder}/* --report report.html`);
  process.exitCode = verdict === "ok" ? 0 : 1;
}

if (process.send === undefined) await runTest(process.argv.slice(2));
else await runClient(JSON.parse(process.argv[2]));
