// Takes each kind of key through each command that copies keys. The console's modules call a real node.
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import type { Quorate } from "#sdk";
import { call } from "../../server/console/api/request.ts";
import { exported } from "../../server/console/keys/export-keys.tsx";
import { exportedKeys } from "../../server/console/keys/exported-key.ts";
import { planImport, write } from "../../server/console/keys/import-plan.ts";
import { recreate, restoreVersion } from "../../server/console/keys/save.ts";
import { copy, subtreeAt } from "../../server/console/keys/subtree-copy.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { cli } from "./cli-run.ts";

const TTL_MS = 3_600_000;

let cluster: LocalCluster;
let client: Quorate;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  client = await cluster.connect();
  dir = mkdtempSync(join(tmpdir(), "quorate-copies-"));
  const { fetch } = globalThis;
  vi.stubGlobal("fetch", (url, init) =>
    fetch(new URL(url, `http://127.0.0.1:${cluster.node(0).httpPort}/`), init),
  );
});

afterAll(async () => {
  vi.unstubAllGlobals();
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

const quorate = (...args) => cli(args, { endpoints: cluster.endpoints });
const firstBelow = async (path) => (await client.list(path, { recursive: true })).nodes[0].path;

/** Each creates its key at or below `path`, and returns the key's path unless that is `path`. */
const kinds = {
  plain: (owner, path) => owner.put(path, "5432"),
  expiring: (owner, path) => owner.put(path, "v", { ttlMs: TTL_MS }),
  leased: async (owner, path) => owner.put(path, "v", { lease: (await client.grantLease(TTL_MS)).id }),
  sequential: (owner, path) => owner.put(path, "v", { sequential: true }).then(() => firstBelow(path)),
  lock: (owner, path) => owner.lock(path).then(() => firstBelow(path)),
  instance: (owner, path) => owner.register(path, "10.0.0.7:80").then(() => firstBelow(path)),
  message: (owner, path) =>
    owner
      .queue(path)
      .send("v")
      .then(() => firstBelow(path)),
  counter: (owner, path) => owner.ids(path).next(),
  job: async (owner, path) => {
    const stop = new AbortController();
    const running = owner.everyCron(path, "0 3 1 1 *", () => undefined, { signal: stop.signal });
    await eventually(() => client.get(`${path}/job-record`), "the job's record");
    stop.abort();
    await running;
  },
  once: (_owner, path) => quorate("once", path, "--", "true"),
  configuration: async (_owner, path) => {
    writeFileSync(join(dir, "db.json"), '{"port": 5432}');
    expect(await quorate("config", "publish", path, join(dir, "db.json"))).toMatchObject({ code: 0 });
    const { nodes } = await client.list(path, { recursive: true });
    return nodes.find((node) => !node.path.includes("/.")).path;
  },
  etcd: (owner, path) => owner.put(path, "v"),
};

/** What arrives: a permanent key, one with the rest of its TTL, one on its lease, or none. */
// biome-ignore format: the columns of this table are aligned by hand
const arrivals = [
  ["kind",          "import",    "bare",      "named key", "backup"],
  ["plain",         "permanent", "permanent", "permanent", "permanent"],
  ["expiring",      "ttl",       "ttl",       "ttl",       "ttl"],
  ["leased",        "lease",     "left out",  "lease",     "lease"],
  ["sequential",    "permanent", "permanent", "permanent", "permanent"],
  ["lock",          "left out",  "left out",  "left out",  "left out"],
  ["instance",      "left out",  "left out",  "left out",  "left out"],
  ["message",       "left out",  "left out",  "permanent", "permanent"],
  ["counter",       "permanent", "permanent", "permanent", "permanent"],
  ["job",           "left out",  "left out",  "permanent", "permanent"],
  ["once",          "permanent", "permanent", "permanent", "permanent"],
  ["configuration", "permanent", "permanent", "permanent", "permanent"],
  ["etcd",          "permanent", "permanent", "permanent", "permanent"],
];

/** Runs `work` for one item after another, and returns what it said or threw. */
async function each(items, work) {
  let said = "";
  for (const item of items) said += await work(item).catch(({ message }) => `${item.path}: ${message}\n`);
  return said;
}

const imported =
  (exportOf) =>
  async ({ roots, lose }) => {
    const file = join(dir, "export");
    writeFileSync(file, await each(roots, exportOf));
    await lose();
    return { said: (await quorate("import", file)).stderr };
  };
const exportedAs = (...args) => imported(async (root) => (await quorate("export", root, ...args)).stdout);
const consoleExport = async (root, revision = 0) => (await exported([root], revision, vi.fn())).join("");
const transferred =
  (transfer) =>
  async ({ keys }) => ({
    said: await each(keys, ({ home }) => transfer(home, `${home}-new`)),
    pathOf: ({ home, path }) => path.replace(home, `${home}-new`),
  });
const consoleCopy = (isRename) =>
  transferred(async (from, to) => {
    const source = await subtreeAt(from);
    const refusal = await copy(source, to, isRename);
    for (const path of source.left) expect.soft(await client.get(path), path).toBeDefined();
    // The dialog names the keys that a copy leaves out.
    return refusal ?? (isRename ? "" : source.left.join());
  });
const fromVersion =
  (restore) =>
  async ({ keys, lose }) => {
    const versions = await Promise.all(keys.map(async ({ path }) => (await call("KV/get", { path })).entry));
    await lose();
    return { said: await each(versions, (version) => restore(version).then(() => "")) };
  };

async function backupFile() {
  const file = join(dir, "backup.quorate");
  rmSync(file, { force: true });
  await quorate("backup", "create", file);
  return file;
}

/** For each command: its column of `arrivals`, and how to run it. */
const commands = {
  export: ["import", exportedAs()],
  "export as JSON": ["import", exportedAs("-o", "json")],
  "export as YAML": ["import", exportedAs("-o", "yaml")],
  "bare export": ["bare", exportedAs("--bare")],
  "bare export as YAML": ["bare", exportedAs("--bare", "-o", "yaml")],
  "backup export": [
    "import",
    imported(async (root) => (await quorate("backup", "export", await backupFile(), root)).stdout),
  ],
  "the console's export": ["import", imported((root) => consoleExport(root))],
  rollback: [
    "named key",
    async ({ keys, lose }) => {
      await lose();
      return { said: await each(keys, async ({ path }) => (await quorate("rollback", path)).stderr) };
    },
  ],
  cp: ["named key", transferred(async (from, to) => (await quorate("cp", from, to)).stderr)],
  mv: ["named key", transferred(async (from, to) => (await quorate("mv", from, to)).stderr)],
  "backup restore": [
    "backup",
    async () => {
      const other = await LocalCluster.start({ nodes: 1 });
      const { stderr } = await cli(["backup", "restore", await backupFile()], { endpoints: other.endpoints });
      const reader = await other.connect();
      onTestFinished(() => reader.close().then(() => other[Symbol.asyncDispose]()));
      return { said: stderr, reader };
    },
  ],
  "the console's restore of a subtree": [
    "import",
    async ({ roots, lose }) => {
      const { revision } = await client.list("/", { limit: 1 });
      await lose();
      const plan = await planImport(
        exportedKeys(await each(roots, (root) => consoleExport(root, revision))),
        vi.fn(),
      );
      await write(plan.due, "", vi.fn());
      return { said: Object.values(plan.left).join() };
    },
  ],
  "the console's restore of a version": [
    "named key",
    fromVersion((version) => restoreVersion(version, undefined)),
  ],
  "the console's recreate": [
    "named key",
    fromVersion((version) => recreate(version, version.value ?? "", "")),
  ],
  "the console's copy": ["named key", consoleCopy(false)],
  "the console's rename": ["named key", consoleCopy(true)],
};

function arrivalOf(original, arrived, said) {
  if (arrived === undefined) return said.includes(original.path) ? "left out" : `lost silently: ${said}`;
  if (arrived.text() !== original.text()) return `changed to ${arrived.text()}`;
  if (arrived.lease === 0) return "permanent";
  if (arrived.ttlMs === undefined) return arrived.lease === original.lease ? "lease" : "another lease";
  return arrived.remainingMs > TTL_MS / 2 && arrived.remainingMs <= TTL_MS ? "ttl" : "another TTL";
}

it.each(Object.keys(commands))("%s gives each kind of key its lifetime, or names it", async (command) => {
  const [column, run] = commands[command];
  const roots = ["/copied", "etcd:copied"];
  const owner = await cluster.connect();
  const lose = async () => {
    await owner.close();
    for (const root of roots) await client.delete(root, { recursive: true });
  };
  onTestFinished(lose);
  const keys = [];
  for (const [kind, create] of Object.entries(kinds)) {
    const home = `${roots[kind === "etcd" ? 1 : 0]}/${kind}`;
    const created = await create(owner, home);
    const path = typeof created === "string" ? created : home;
    keys.push({ kind, home, path, original: await client.get(path) });
  }

  const { said, pathOf = ({ path }) => path, reader = client } = await run({ roots, keys, lose });
  const found = {};
  for (const key of keys) found[key.kind] = arrivalOf(key.original, await reader.get(pathOf(key)), said);
  const [columns, ...rows] = arrivals;
  expect(found).toEqual(Object.fromEntries(rows.map((row) => [row[0], row[columns.indexOf(column)]])));
});

it("has a kind of key for each recipe", () => {
  // Contenders are like a lock's entry. An assignment of partitions is state, like a job's record.
  const kindOf = {
    ...{ barriers: "lock", election: "lock", locks: "lock", ownership: "lock", "web-locks": "lock" },
    ...{ config: "configuration", discovery: "instance", queues: "message", stm: "counter" },
    ...{ schedule: "job", partitions: "job", cache: "plain", "postgres-gate": "plain" },
  };
  const recipes = readdirSync("sdk/src/recipes").filter((name) => name !== "README.md");
  expect(recipes.filter((recipe) => !(kindOf[recipe] in kinds))).toEqual([]);
});

it("has a row for each command that writes keys, unless it writes only new values", () => {
  const copying = [
    ...["backup/checks.ts", "backup/leases.ts", "backup/restore.ts", "history/rollback.ts"],
    ...["keys/import-batch.ts", "keys/import.ts", "keys/transfer.ts"],
    ...["keys/import-plan.ts", "keys/save.ts", "keys/subtree-copy.ts"],
  ];
  const others = [
    ...["keys/edit.ts", "keys/put.ts", "keys/ttl.tsx", "lock/once.ts", "lock/unlock.ts", "txn/clause.ts"],
    ...["coordination/release-lock.tsx", "coordination/dead-letters.tsx", "coordination/run-job.tsx"],
    // An etcd cluster's keys arrive with its leases.
    ...["etcd/mirror.ts", "etcd/rewriting-target.ts", "etcd/store-side.ts"],
  ];
  const writers = ["cli/src/commands", "server/console"].flatMap((cwd) =>
    globSync("*/*.{ts,tsx}", { cwd, exclude: ["**/*.test.ts"] }).filter((file) =>
      /\b(op|client)\.put\(|\{ put\b|^ +put: \{ path/m.test(readFileSync(join(cwd, file), "utf8")),
    ),
  );
  expect(writers.sort()).toEqual([...copying, ...others].sort());
});
