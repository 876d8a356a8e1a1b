import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { postgresPrograms } from "../gate/postgres-programs.ts";
import { installQuorate } from "../packages/quorate-package.ts";

const programs = postgresPrograms();
const dir = mkdtempSync(join(tmpdir(), "quorate-postgres-example-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

it.runIf(programs !== undefined)(
  "the example finds PostgreSQL correct, with a killed client and a crash",
  async () => {
    await installQuorate(dir, ["pg"]);
    cpSync(join(dir, "node_modules/quorate/jepsen-style/examples/postgres.mjs"), join(dir, "postgres.mjs"));
    const env = { ...process.env, PGBIN: programs };
    const { status, stdout, stderr } = spawnSync(process.execPath, ["postgres.mjs"], {
      cwd: dir,
      env,
      encoding: "utf8",
    });
    expect([status, stderr, stdout]).toEqual([0, "", expect.stringMatching(/^ok: strictly serializable/)]);

    const folder = join(dir, /postgres-histories-\w+/.exec(stdout)[0]);
    const eventsOf = (file) =>
      readFileSync(join(folder, file), "utf8")
        .split("\n")
        .slice(0, -1)
        .map((line) => JSON.parse(line));
    const keysOf = (events) => events.flatMap(({ output = [] }) => output.map(([, key]) => key));
    const clients = readdirSync(folder)
      .filter((file) => file !== "main.jsonl")
      .flatMap(eventsOf);
    const main = eventsOf("main.jsonl");
    expect(main.slice(0, 3).map(({ f }) => f)).toEqual(["kill-client", "start-crash", "stop-crash"]);
    expect(clients.filter(({ type }) => type === "info")).not.toEqual([]);
    expect(new Set(keysOf(clients)).difference(new Set(keysOf(main)))).toEqual(new Set());
  },
);
