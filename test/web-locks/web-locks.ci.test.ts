import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { connect, type Quorate } from "#sdk";
import { startCluster, type TestCluster } from "#testing";
import { eventually } from "../eventually.ts";
import { volume } from "../volume.ts";
import { runProgram } from "./program.ts";

const run = promisify(execFile);
const root = resolve(import.meta.dirname, "../..");
const patient = { requestTimeoutMs: 60_000, sessionTtlMs: 120_000 };

let cluster: TestCluster;
let one: Quorate;
let two: Quorate;
beforeAll(async () => {
  cluster = await startCluster();
  [one, two] = await Promise.all([connect(cluster.endpoints, patient), connect(cluster.endpoints, patient)]);
});
afterAll(async () => {
  await Promise.all([one.close(), two.close()]);
  await cluster.close();
});

async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "web-locks-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

it("random programs have the same grants and results as on navigator.locks of Node.js", async () => {
  const seeds = Array.from({ length: volume(10, 40) }, (_, at) => at + Number(process.env.QUORATE_SEED ?? 1));
  const expected = [];
  for (const seed of seeds) expected.push(await runProgram([navigator.locks, navigator.locks], seed));
  for (const word of ["done", "unavailable", "SyntaxError", "URIError", "RangeError", "NotSupportedError"]) {
    expect(JSON.stringify(expected)).toContain(word);
  }
  for (const [at, seed] of seeds.entries()) {
    const managers = [one, two].map((client) => client.lockManager(`/programs/${seed}`));
    const record = await runProgram(managers, seed);
    expect(record, `seed ${seed}`).toEqual(expected[at]);
  }
}, 600_000);

it("the manager is assignable to TypeScript's LockManager", async () => {
  const file = join(await temporaryFolder(), "program.mts");
  await writeFile(
    file,
    `import type { Quorate } from ${JSON.stringify(join(root, "dist/sdk/index.js"))};
    declare const quorate: Quorate;
    const locks = quorate.lockManager("/locks/shop");
    export const standard: LockManager = locks;
    export const result: number = await locks.request("a", { mode: "shared" }, async (lock) => {
      const granted: Lock = lock;
      return (await quorate.put("/seen", granted.name, { fence: lock, signal: lock.signal })).revision;
    });
    // @ts-expect-error The lock may be null.
    await locks.request("a", { ifAvailable: true }, (lock) => lock.name);`,
  );
  const flags =
    "--ignoreConfig --noEmit --strict --exactOptionalPropertyTypes --skipLibCheck --module nodenext";
  const compiled = run("npx", ["tsc", ...flags.split(" "), "--lib", "esnext,dom", file], { cwd: root });
  expect((await compiled.catch((error) => error)).stdout).toBe("");
}, 180_000);

it("any string is a name of its own, which query returns unchanged", async () => {
  const names = [
    "",
    "%",
    "%25",
    ".",
    "..",
    "%.",
    "a/b",
    "a%2Fb",
    "a",
    "read",
    "x\0\n\x85",
    "\uD800",
    "\uFFFD",
    "😀",
  ];
  const locks = one.lockManager("/names");
  const nest = async (at: number): Promise<unknown> =>
    at === names.length
      ? locks.query()
      : locks.request(names[at], { ifAvailable: true }, (lock) => lock && nest(at + 1));
  const { held } = await nest(0);
  expect(held.map(({ name }) => name).sort()).toEqual(names.toSorted());
  expect(held[0].clientId).toBe(String(one.sessionId));
  const longest = "x".repeat(993 - "/names/".length);
  expect(await locks.request(longest, () => one.requestRelease(`/names/${longest}`))).toBe(true);
  await expect(locks.request(`${longest}x`, vi.fn())).rejects.toMatchObject({ name: "NotSupportedError" });
});

it("rejects invalid arguments and steal with the standard's errors", async () => {
  const [locks, callback] = [one.lockManager("/invalid"), vi.fn()];
  const options = [{ mode: "write" }, { mode: null }, { signal: {} }, { signal: null }, "shared"];
  for (const given of [
    [],
    ["a"],
    ["a", {}],
    [Symbol(), callback],
    ...options.map((each) => ["a", each, callback]),
  ]) {
    await expect(locks.request(...given)).rejects.toThrow(TypeError);
  }
  await expect(locks.request("a", { steal: true }, callback)).rejects.toMatchObject({
    name: "NotSupportedError",
  });
  expect(callback).not.toHaveBeenCalled();
  expect(await locks.request(7, null, ({ name }) => name)).toBe("7");
});

it("an aborted request lets the requests behind it pass, and query sees each change at once", async () => {
  const [locks, abort] = [one.lockManager("/abort"), new AbortController()];
  await locks.request("a", { mode: "shared" }, async () => {
    const writer = locks.request("a", { signal: abort.signal }, vi.fn()).catch((error) => error.name);
    const reader = locks.request("a", { mode: "shared" }, () => "read");
    expect((await locks.query()).pending.map(({ mode }) => mode)).toEqual(["exclusive", "shared"]);
    abort.abort();
    expect(await writer).toBe("AbortError");
    expect((await locks.query()).pending).toEqual([]);
    expect(await reader).toBe("read");
  });
  const [early, callback] = [new AbortController(), vi.fn()];
  const aborted = locks.request("a", { signal: early.signal }, callback);
  early.abort("mine");
  await expect(aborted).rejects.toBe("mine");
  expect([await locks.request("a", () => "next"), callback.mock.calls]).toEqual(["next", []]);
});

it("shared requests that are granted together start in the order of the calls", async () => {
  const locks = one.lockManager("/order");
  const [started, readers, abort] = [[], [], new AbortController()];
  const read = (id: number) => readers.push(locks.request("a", { mode: "shared" }, () => started.push(id)));
  await locks.request("a", async () => {
    for (let id = 0; id < 40; id += 1) {
      read(id);
      // Readers that wait for different writers learn of their turn by different reads.
      if (id % 3 === 0) locks.request("a", { signal: abort.signal }, vi.fn()).catch(() => undefined);
    }
    await locks.query();
    abort.abort();
  });
  await Promise.all(readers);
  expect(started).toEqual([...readers.keys()]);
});

it("a lock is a read-write lock: it fences, who shows it, and its loss ends the request", async () => {
  const locks = one.lockManager("/shop");
  const lost = locks.request("catalogue", async (lock) => {
    await one.put("/catalogue", "new", { fence: lock, signal: lock.signal });
    expect((await two.who("/shop/catalogue")).holders).toMatchObject([{ token: lock.token }]);
    await expect(two.readLock("/shop/catalogue", { timeoutMs: 50 })).rejects.toThrow("not acquired");
    const unfenced = locks.request("catalogue", { ifAvailable: true }, (fence) =>
      one.put("/x", "", { fence }),
    );
    await expect(unfenced).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    await two.delete(lock.path);
    await eventually(() => !lock.held);
    return "finished";
  });
  await expect(lost).rejects.toMatchObject({ code: "FENCED", outcome: "unknown" });
});
