import { EventEmitter } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pino from "pino";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { AuditLog } from "./audit-log.ts";
import { observabilityBounds } from "./bounds.ts";

const limits = { fileBytesMax: 100, filesKept: 2, waitingBytesMax: 1_000 };
let dir = "";

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "audit-"));
});
afterEach(() => rmSync(dir, { recursive: true }));

function linesOf(file: string): unknown[] {
  return readFileSync(file, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as unknown);
}

it("the audit log rotates a full file, and keeps a limited number of old ones", async () => {
  const file = join(dir, "audit.log");
  const log = new AuditLog(file, pino({ level: "silent" }), limits);
  for (let i = 1; i <= 5; i++) {
    log.append({ i, text: "x".repeat(100) });
    await log.written();
  }
  expect(existsSync(file)).toBe(false);
  expect([1, 2].map((number) => linesOf(`${file}.${number}`))).toMatchObject([[{ i: 5 }], [{ i: 4 }]]);
  expect(existsSync(`${file}.3`)).toBe(false);
});

it("the audit log counts dropped records, and reports the count once it can write again", async () => {
  const folder = join(dir, "later");
  const file = join(folder, "audit.log");
  const log = new AuditLog(file, pino({ level: "silent" }), { ...limits, fileBytesMax: 10_000 });
  log.append({ i: 1 });
  log.append({ i: 2 });
  await log.written();
  mkdirSync(folder);
  log.append({ i: 3 });
  log.append({ text: "x".repeat(1_000) });
  await log.written();
  log.append({ i: 4 });
  await log.written();
  expect(linesOf(file)).toMatchObject([{ lost: 3 }, { i: 3 }, { i: 4 }]);
});

it("the audit log removes a torn last line, and counts it as lost", async () => {
  const file = join(dir, "audit.log");
  writeFileSync(file, '{"i":1}\n{"i":2,"us');
  const log = new AuditLog(file, pino({ level: "silent" }), { ...limits, fileBytesMax: 10_000 });
  log.append({ i: 3 });
  await log.written();
  log.append({ i: 4 });
  await log.written();
  expect(linesOf(file)).toMatchObject([{ i: 1 }, { i: 3 }, { lost: 1 }, { i: 4 }]);
});

/** A log on a disk with room for `disk.bytes` above the node's reserve. */
function logOn(disk) {
  const usedBytes = () => readdirSync(dir).reduce((sum, name) => sum + statSync(join(dir, name)).size, 0);
  const spareBytes = () => disk.bytes - usedBytes();
  const log = new AuditLog(join(dir, "audit.log"), pino({ level: "silent" }), {
    ...limits,
    filesKept: 9,
    spareBytes,
  });
  return log;
}

it("the audit log counts records as lost while they would use the node's reserve", async () => {
  const disk = { bytes: 10 };
  const log = logOn(disk);
  for (const i of [1, 2, 3]) {
    if (i === 3) disk.bytes = 100;
    log.append({ i });
    await log.written();
  }
  expect(linesOf(join(dir, "audit.log"))).toMatchObject([{ i: 1 }, { lost: 1 }, { i: 3 }]);
});

/** A fake stdout whose reader can disconnect or hang. */
class Stdout extends EventEmitter {
  text = "";
  reader: "there" | "gone" | "hangs" = "there";

  write(text: string, done: (error?: Error | null) => void): boolean {
    if (this.reader === "hangs") return false;
    const error = this.reader === "gone" ? new Error("write EPIPE") : null;
    if (error === null) this.text += text;
    done(error);
    if (error !== null) this.emit("error", error);
    return true;
  }
}

it("the audit log survives a closed stdout, and reports the lost records to the next reader", async () => {
  const stdout = new Stdout();
  const log = new AuditLog("-", pino({ level: "silent" }), limits, stdout);
  for (const reader of ["there", "gone", "gone", "there"] as const) {
    stdout.reader = reader;
    log.append({ reader });
    await log.written();
  }
  const lines = stdout.text.trim().split("\n");
  expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([
    { reader: "there" },
    { lost: 2 },
    { reader: "there" },
  ]);
});

it("the audit log bounds its buffer when stdout hangs, and does not block shutdown", async () => {
  vi.spyOn(observabilityBounds, "auditFlushMs", "get").mockReturnValue(1);
  const stdout = new Stdout();
  stdout.reader = "hangs";
  const written = vi.spyOn(stdout, "write");
  const log = new AuditLog("-", pino({ level: "silent" }), limits, stdout);
  for (let i = 0; i < 5; i++) {
    log.append({ i });
    await new Promise((resolve) => setImmediate(resolve));
  }
  await log.close();
  expect(written).toHaveBeenCalledTimes(1);
  vi.restoreAllMocks();
});
