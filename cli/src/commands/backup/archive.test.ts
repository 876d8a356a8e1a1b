import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { entry } from "../../../test-support/entry.ts";
import { memoryTerminal } from "../../../test-support/memory-terminal.ts";
import { generateBackupLines, openBackup } from "./archive.ts";
import { sourceOf } from "./source.ts";

it("round-trips a backup with Unicode line separators and very long lines", async () => {
  const values = ["a\u2028b\u2029c\u0085d", "\r\n\v\f", "x".repeat(200_000), ""];
  async function* entries() {
    for (const [at, value] of values.entries()) yield entry(`/line\u2028/${at}`, value);
  }
  const head = { created: "2026-12-21T03:00:00Z", revision: 7, history: null, quotas: [] };
  let text = "";
  const auth = { enabled: true, records: ['{"auth":"role"}', '{"auth":"user\u2028"}'] };
  for await (const line of generateBackupLines(head, Readable.from([]), auth, entries(), () => undefined))
    text += line;
  const directory = mkdtempSync(join(tmpdir(), "quorate-archive-"));
  try {
    const file = join(directory, "backup");
    writeFileSync(file, gzipSync(text));
    const backup = await openBackup(sourceOf(file, memoryTerminal()));
    expect(backup.head).toMatchObject({ ...head, quorateBackup: 2, auth: { enabled: true, isSaved: true } });
    expect(backup.authRecords).toEqual(auth.records);
    const found: string[] = [];
    for await (const { key, value } of backup.keys) found.push(`${key} ${Buffer.from(value)}`);
    expect(found).toEqual(values.map((value, at) => `/line\u2028/${at} ${value}`));
    // Truncation at the very end and trailing data are detected too.
    const packed = gzipSync(text);
    for (const other of [packed.subarray(0, -1), packed.subarray(0, -9), Buffer.concat([packed, packed])]) {
      writeFileSync(file, other);
      const { keys } = await openBackup(sourceOf(file, memoryTerminal()));
      const readAll = async (): Promise<void> => {
        for await (const _ of keys);
      };
      await expect(readAll()).rejects.toThrow(/is not a valid backup/);
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
});

it("distinguishes a backup from an export", async () => {
  const terminal = memoryTerminal({}, '{"key":"/a","value":"1"}\n');
  await expect(openBackup(sourceOf("-", terminal))).rejects.toThrow("use `quorate import` for");
});

it("saves the time that a key had left, and skips a lease that has ended", async () => {
  const head = { created: "2026-12-21T03:00:00Z", revision: 7, history: null, quotas: [] };
  const lease = { ttlMs: 3_000, user: "", endsWithKeys: true };
  const leases = [
    { ...lease, id: 1, remainingMs: 1 },
    { ...lease, id: 2, remainingMs: 2_500 },
  ];
  const entries = [{ ...entry("/refreshed", "1"), lease: 1, ttlMs: 3_000, remainingMs: 2_000 }];
  const auth = { enabled: false, records: [] };
  const lines = generateBackupLines(
    head,
    Readable.from([leases]),
    auth,
    Readable.from(entries),
    () => undefined,
  );
  const packed = gzipSync((await Readable.from(lines).toArray()).join(""));
  const terminal = { ...memoryTerminal(), input: () => Readable.from([packed]) };
  const alive = [];
  const { keys } = await openBackup(sourceOf("-", terminal), ({ id }) => alive.push(id));
  expect(alive).toEqual([2]);
  expect(await Readable.from(keys).toArray()).toMatchObject([{ key: "/refreshed", remainingMs: 2_000 }]);
});
