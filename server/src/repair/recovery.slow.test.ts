import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { nodeBounds } from "../node/bounds.ts";
import { sessionless } from "../node/requests/proposals.ts";
import { authKey, authOnKey, FIRST_LEASE_ID_MIN, inheritedUsersKey } from "../state-machine/index.ts";
import { lockDirectory } from "../storage/directory-lock.ts";
import { LogStore } from "../storage/log/log-store.ts";
import { StateFile } from "../storage/state/state-file.ts";
import { inspect } from "./inspection.ts";
import { recover } from "./recovery.ts";
import type { Recovered } from "./report.ts";
import { readState } from "./state-inspection.ts";
import { HISTORY, put, Survivor, TERM } from "./survivor.test-support.ts";

const yes = async (): Promise<boolean> => true;

async function recovered(
  survivor: Survivor,
  to = join(survivor.folder, "new"),
  force = false,
): Promise<Recovered | undefined> {
  return await recover({ from: survivor.path, to, name: "n9", peerAddress: "10.0.0.9:7401", force }, yes);
}

/** Commands that create one of each kind of state. */
const everything = [
  put("/a", "first"),
  { kind: "grant", ttlMs: 60_000, lease: 0, session: false },
  { kind: "grant", ttlMs: 60_000, lease: 0, session: true },
  put("/leased", "value", 1),
  put(authKey("user", "ann"), "{}"),
  { kind: "quota", key: "/a", keysMax: 7, bytesMax: 0 },
  { kind: "limits", spaceBytesMax: 1_000_000, sessionResultBytesMax: 1_000_000 },
  put("/a", "second"),
] as const;

it("recovery keeps all of a survivor's data, including uncommitted entries, under a new history id", async () => {
  using survivor = await Survivor.make(everything, [
    ...[put("/a", "third"), put("/late", "value")],
    // From here on, commands need a user.
    put(authOnKey, "{}"),
  ]);
  const before = survivor.content();
  const old = readState(survivor.file("state.db"));
  const made = await recovered(survivor);
  expect(survivor.content()).toEqual(before);
  expect(made).toMatchObject({
    name: "n9",
    revision: 1_000_000_007,
    leases: 2,
    from: { last: { term: TERM, index: 13 } },
  });

  const to = join(survivor.folder, "new");
  const state = readState(join(to, "state.db"));
  const textOf = (key: string): string | undefined => {
    const options = { revision: 0, limit: 0, keysOnly: false, countOnly: false, childrenOf: undefined };
    const result = state?.machine.read({ kind: "range", key, end: undefined, ...options });
    const value = result?.kind === "range" ? result.entries[0]?.entry?.value : undefined;
    return value === undefined ? undefined : Buffer.from(value).toString();
  };
  expect(["/a", "/late", "/leased"].map((key) => textOf(key))).toEqual(["third", "value", "value"]);
  expect(state?.machine.leaseInfo(1)?.keyCount).toBe(1);
  expect(state?.machine.leaseInfo(2)?.isSession).toBe(true);
  expect(state?.machine.auth.isOn).toBe(true);
  expect(state?.machine.quota("/a")).toMatchObject({ keysMax: 7, keys: 1 });
  expect(state?.machine.limits).toEqual(old?.machine.limits);
  expect(state?.report.history).toBe(made?.history);
  expect(made?.history).toMatch(/^[0-9a-f]{16}$/);
  expect(made?.history).not.toBe(HISTORY);
});

it("a recovered cluster's lease IDs do not collide with those of lost members or of another recovery", async () => {
  const grant = {
    kind: "grant",
    ttlMs: 60_000,
    lease: 0,
    session: false,
    firstId: FIRST_LEASE_ID_MIN,
  } as const;
  const ids = new Set([FIRST_LEASE_ID_MIN + 1]);
  for (const _ of ["first", "second"]) {
    using survivor = await Survivor.make([grant]);
    await recovered(survivor);
    const machine = readState(join(survivor.folder, "new", "state.db"))?.machine;
    const applied = machine?.apply(machine.appliedIndex + 1, machine.appliedTerm, [sessionless(grant)]);
    for (const id of applied?.leasesGranted ?? []) ids.add(Number(id));
  }
  expect(ids.size).toBe(3);
});

it("a recovered cluster starts far above any revision that lost members may have issued as a fencing token", async () => {
  // Recovery works even if authentication would forbid raising the revision.
  for (const isSecured of [false, true]) {
    using survivor = await Survivor.make([put("/a", "1"), ...(isSecured ? [put(authOnKey, "{}")] : [])]);
    const old = readState(survivor.file("state.db"));
    await recovered(survivor);
    const state = readState(join(survivor.folder, "new", "state.db"));
    const before = old?.machine.revision ?? 0;
    expect([before > 0, state?.machine.auth.isOn]).toEqual([true, isSecured]);
    expect(state?.machine.revision).toBe(before + 1_000_000_000);
    // The skipped revisions must not be readable or watchable.
    expect(state?.machine.compactedRevision).toBe(before + 1_000_000_000);
  }
});

it("recovery creates a startable directory for a new cluster, and records its origin", async () => {
  using survivor = await Survivor.make(everything);
  const old = inspect(survivor.path);
  const made = await recovered(survivor);
  const found = inspect(join(survivor.folder, "new"));
  expect(found.problems).toEqual([]);
  expect(found.members).toEqual([
    { name: "n9", memberId: made?.memberId, role: "voter", peerAddress: "10.0.0.9:7401" },
  ]);
  expect(found.identity?.clusterId).not.toBe(old.identity?.clusterId);
  expect(found.identity?.incarnation).not.toBe(old.identity?.incarnation);
  // The new log starts at a position that the old cluster never had.
  expect(found.log).toMatchObject({ term: TERM + 1, lastTerm: TERM + 1, lastIndex: 11, firstIndex: 12 });
  expect(found.recovered).toMatchObject({
    from: survivor.path,
    member: "n1",
    history: HISTORY,
    members: ["n1", "n2", "n3"],
    last: { term: TERM, index: 10 },
  });
  expect(readdirSync(join(survivor.folder, "new")).sort()).toEqual(
    ["identity.json", "log", "recovered.json", "state.db"].sort(),
  );
});

it("a rejected recovery creates nothing", async () => {
  using survivor = await Survivor.make(
    [put("/a", "1")],
    Array.from({ length: 9 }, (_, i) => put("/a", `v${i}`)),
  );
  const to = join(survivor.folder, "new");
  const options = { from: survivor.path, to, name: "n9", peerAddress: "10.0.0.9:7401", force: false };
  expect(await recover(options, async () => false)).toBeUndefined();
  await expect(recover({ ...options, name: "n 9" }, yes)).rejects.toThrow("--name must be");
  await expect(recover({ ...options, peerAddress: "n9" }, yes)).rejects.toThrow(
    "--peer-address must be host:port",
  );
  await expect(recovered(survivor, survivor.file("new"))).rejects.toThrow("which must stay unchanged");
  const lock = lockDirectory(survivor.file("lock"));
  await expect(recovered(survivor)).rejects.toThrow("is in use by a running process");
  lock.release();
  const file = survivor.file("log/000000000001.log");
  const sound = readFileSync(file);
  const damaged = Buffer.from(sound);
  damaged.fill(255, 2_048, 2_560);
  writeFileSync(file, damaged);
  await expect(recovered(survivor)).rejects.toThrow(/cannot recover: .* is damaged/);
  writeFileSync(file, sound);
  expect(existsSync(to)).toBe(false);

  mkdirSync(to);
  writeFileSync(join(to, "mine"), "");
  await expect(recovered(survivor)).rejects.toThrow("is not empty");
  expect(readdirSync(to)).toEqual(["mine"]);
});

it("a forced recovery uses the readable part of a corrupt directory", async () => {
  const late = Array.from({ length: 9 }, (_, i) => put(`/late/${i}`, `value ${i}`));
  using survivor = await Survivor.make([put("/a", "1")], late);
  const log = survivor.file("log/000000000001.log");
  const bytes = readFileSync(log);
  bytes.fill(255, bytes.indexOf("/late/5"), bytes.indexOf("/late/5") + 4);
  writeFileSync(log, bytes);
  const to = (name: string): string => join(survivor.folder, name);
  // Recovery keeps the state and the log entries before the corruption.
  expect(await recovered(survivor, to("before"), true)).toMatchObject({ keys: 1 + 5 });
  // Recover from the log alone, which works because it was never compacted.
  writeFileSync(survivor.file("state.db"), "no database");
  expect(await recovered(survivor, to("log"), true)).toMatchObject({ keys: 1 + 5 });
  expect(inspect(to("log")).problems).toEqual([]);
  rmSync(survivor.file("log"), { recursive: true });
  await expect(recovered(survivor, to("nothing"), true)).rejects.toThrow("contains nothing to recover");
});

it("a failed recovery leaves no partial files", async () => {
  using survivor = await Survivor.make([put("/a", "1")]);
  const log = new LogStore(survivor.file("log"));
  const ofNewerVersion = Uint8Array.of(8, 99);
  log.write(undefined, [{ index: 4, term: TERM, kind: "commands", data: ofNewerVersion }]);
  log.close();
  const to = join(survivor.folder, "new");
  mkdirSync(join(to, "lost+found"), { recursive: true });
  await expect(recovered(survivor)).rejects.toThrow("the log contains command format 99");
  expect(readdirSync(to)).toEqual(["lost+found"]);
});

it("writes a long log to the state in deltas of bounded size", async () => {
  const puts = Array.from({ length: 30 }, (_, at) => put(`/k${at}`, "v".repeat(4_000)));
  using survivor = await Survivor.make([], puts);
  vi.spyOn(nodeBounds, "unwrittenBytesMax", "get").mockReturnValue(20_000);
  const write = vi.spyOn(StateFile.prototype, "write");
  expect(await recovered(survivor)).toMatchObject({ keys: 30 });
  expect(Math.max(...write.mock.calls.map(([{ changes }]) => changes.length))).toBe(5);
});

it.each(["write", "sync"] as const)("fails and leaves nothing if a %s of the state fails", async (call) => {
  using survivor = await Survivor.make(everything, [put("/late", "value")]);
  vi.spyOn(StateFile.prototype, call).mockImplementation(() => {
    throw new Error("disk is full");
  });
  await expect(recovered(survivor)).rejects.toThrow("disk is full");
  expect(readdirSync(join(survivor.folder, "new"))).toEqual([]);
});

it.each([
  ["has room", 1_000_000],
  ["is full", 1],
])("marks the users of an open cluster as inherited if the store %s", async (_, spaceBytesMax) => {
  const limits = { spaceBytesMax, sessionResultBytesMax: 1_000 };
  using survivor = await Survivor.make([put(authKey("user", "ann"), "{}"), { kind: "limits", ...limits }]);
  const made = await recovered(survivor);
  expect(made.authentication).toBe(false);
  const { machine } = readState(join(made.directory, "state.db"));
  expect(machine.read({ kind: "range", key: inheritedUsersKey, limit: 0, revision: 0 }).count).toBe(1);
  expect(machine.limits).toEqual(limits);
  expect(machine.revision).toBe(made.revision);
});
