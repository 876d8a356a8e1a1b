import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { afterAll, expect, it } from "vitest";
import type { BackupHeader, BackupLease } from "#common/backup/archive";
import { entry } from "../../../test-support/entry.ts";
import { memoryTerminal } from "../../../test-support/memory-terminal.ts";
import { generateBackupLines } from "./archive.ts";
import { checkBackup } from "./checks.ts";
import { sourceOf } from "./source.ts";

const directory = mkdtempSync(join(tmpdir(), "quorate-checks-"));
afterAll(() => rmSync(directory, { recursive: true }));

const role = (administrator: boolean, key: string): string => {
  const rules = [{ deny: false, rights: ["read"], key, recursive: true }];
  return JSON.stringify({ auth: "role", name: "r", record: { administrator, rules } });
};
const user = JSON.stringify({ auth: "user", name: "u", record: { id: "0a", roles: ["r"] } });

interface Contents extends Partial<Pick<BackupHeader, "quotas" | "continues">> {
  readonly leases?: readonly BackupLease[];
  readonly records?: readonly string[];
  readonly key?: string;
  readonly value?: string;
}

/** Checks a backup that has these contents and a correct checksum. */
async function check({
  records = [role(true, "app"), user],
  key = "etcd:a%00",
  value = "",
  leases = [],
  ...head
}: Contents) {
  async function* entries() {
    yield entry(key, value);
  }
  const usual = { created: "2026-12-21T03:00:00Z", revision: 7, history: null, quotas: [] };
  let text = "";
  for await (const line of generateBackupLines(
    { ...usual, ...head },
    Readable.from([leases]),
    { enabled: true, records },
    entries(),
    () => 0,
  ))
    text += line;
  const file = join(directory, "backup");
  writeFileSync(file, gzipSync(text));
  return await checkBackup(sourceOf(file, memoryTerminal()));
}

it("accepts keys and rules that are not paths, and a backup without leases", async () => {
  expect(await check({})).toMatchObject({ keys: 1 });
});

it.each<[string, Contents]>([
  ["on line 2 is invalid", { records: [role(true, "\0auth"), user] }],
  ["no user is an administrator", { records: [role(false, "/a"), user] }],
  ["key 1 has an invalid name", { key: "/a//b" }],
  ["key 1: ", { value: "x".repeat(10_485_761) }],
  ["a quota is invalid", { quotas: [{ path: "/a", keysMax: -1, bytesMax: 0 }] }],
  ["a history ID is invalid", { continues: ["production"] }],
  ["a lease is invalid", { leases: [{ id: 0, ttlMs: 1_000, remainingMs: 1, user: "" }] }],
])("backup verification rejects contents that a cluster would reject: %s", async (problem, contents) => {
  await expect(check(contents)).rejects.toThrow(problem);
});
