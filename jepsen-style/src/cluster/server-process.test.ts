import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { eventuallyPasses } from "../../../test/eventually.ts";
import { ServerProcess } from "./server-process.ts";

/** A fake server that refuses to run twice concurrently, and stops slowly. */
const SLOW_TO_STOP = `
  const { rmSync, writeFileSync } = require("node:fs");
  const lock = process.argv[2];
  try {
    writeFileSync(lock, "", { flag: "wx" });
  } catch {
    process.exit(2);
  }
  process.on("SIGTERM", () => setTimeout(() => { rmSync(lock); process.exit(0); }, 1500));
  setInterval(() => undefined, 1000);
  console.log("serving");
`;

let directory: string;
let server: ServerProcess;
const log = (): string => readFileSync(join(directory, "log"), "utf8");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-process-"));
  const mainPath = join(directory, "server.cjs");
  writeFileSync(mainPath, SLOW_TO_STOP);
  server = new ServerProcess({
    name: "n1",
    env: {},
    logPath: join(directory, "log"),
    command: [process.execPath, mainPath, join(directory, "lock")],
    leftoversOf: (pid) => [join(directory, `left-by-${pid}`)],
  });
});
afterEach(async () => {
  await server.kill();
  rmSync(directory, { recursive: true });
});

test("a start requested during shutdown waits until the old process has exited", async () => {
  server.start();
  await eventuallyPasses(() => expect(log()).toBe("serving\n"));
  const stopped = server.stop();
  server.start();
  await stopped;
  await eventuallyPasses(() => expect(log()).toBe("serving\nserving\n"));
  expect(server.crashes).toEqual([]);
});

test("killing a server removes its leftover files", async () => {
  server.start();
  const left = join(directory, `left-by-${server.pid}`);
  writeFileSync(left, "");
  await server.kill();
  expect(existsSync(left)).toBe(false);
});
