import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { cli } from "./cli-run.ts";
import { hasLess, hasShell, hasTmux, Screen, shells } from "./screen.ts";

let cluster: LocalCluster;
let env: Record<string, string>;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  env = { QUORATE_ENDPOINTS: cluster.endpoints.join(","), QUORATE_CONTEXTS: "/nowhere/contexts.json" };
  for (const key of ["/screen/a", "/screen/b"]) await cli(["put", key, `value of ${key}`], cluster);
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

/** Reported as skipped if tmux is not installed. */
describe.runIf(hasTmux)("on a terminal", () => {
  it.each([
    [60, "NAME  ENDPOINT ROLE TERM REVISION VERSION"],
    [80, "NAME  ENDPOINT ROLE TERM REVISION APPLIED VERSION"],
    [140, "NAME  ENDPOINT ROLE TERM REVISION APPLIED HISTORY VERSION"],
  ])("tables and help do not wrap on a terminal of %i columns", async (columns, headings) => {
    using screen = new Screen(columns, env);
    screen.type("quorate status; quorate ls /screen --long; quorate member list; echo end");
    const lines = await screen.shows(/^end$/m);
    const [, heading = "", leader = ""] = lines.slice(lines.findIndex((line) => line.startsWith("NAME")) - 1);
    expect(heading.split(/ +/)).toEqual(headings.split(/ +/));
    expect(leader).toMatch(/^n1 +127\.0\.0\.1:\d+ +leader +\d+ +\d+/);
    // Count each table's lines: a wrapped line would add one.
    const table = lines.slice(lines.indexOf(heading), lines.indexOf("end"));
    expect(table.map((line) => line.split(" ", 1)[0])).toEqual([
      "NAME",
      "n1",
      "NAME",
      "a",
      "b",
      "NAME",
      "n1",
    ]);
    screen.type("clear; quorate get --help");
    const help = await screen.shows(/quorate get \/app\/db --consistency serializable/);
    // A wrapped line fills the last column.
    expect(help.filter((line) => line.length >= columns)).toEqual([]);
  });

  it("on a terminal, values end with a newline, binary values are withheld, and deletes prompt", async () => {
    using screen = new Screen(80, env);
    screen.type(
      "quorate get /screen/a; printf '\\377\\000' | quorate put /screen/binary -; quorate get /screen/binary",
    );
    const lines = await screen.shows(/of binary data/);
    expect(lines).toContain("value of /screen/a");
    expect(lines.join("")).toContain("/screen/binary holds 2 bytes of binary data");
    screen.type("clear; quorate del /screen -r");
    expect((await screen.shows(/Delete 3 keys\? \[y\/N\]/)).slice(-4, -1)).toEqual([
      "  /screen/a",
      "  /screen/b",
      "  /screen/binary",
    ]);
    screen.type("n");
    await screen.shows(/nothing was deleted/);
    screen.type("clear; quorate del /screen/binary -r");
    await screen.shows(/Delete 1 key\? \[y\/N\]/);
    screen.type("y");
    await screen.shows(/deleted 1 key at revision/);
  });

  it.runIf(hasLess)(
    "a long list is shown a page at a time, and a short one is printed directly",
    async () => {
      const keys = Array.from({ length: 60 }, (_, i) => `put /long/k${i} x`).join("\n");
      await cli(["shell"], { endpoints: cluster.endpoints, input: keys });
      using screen = new Screen(80, env);
      screen.type("quorate ls /long; echo left with $?");
      const first = await screen.shows(/^k10$/m);
      expect(first.join("\n")).not.toMatch(/left with/);
      screen.key("C-c");
      screen.key("q");
      await screen.shows(/left with 0/);
      screen.type("clear; quorate ls /screen; QUORATE_PAGER=cat quorate ls /long; echo left with $?");
      await screen.shows(/k9\nleft with 0/);
    },
  );

  it("reports a refused connection immediately, while still retrying", async () => {
    using screen = new Screen(80, { ...env, QUORATE_ENDPOINTS: "127.0.0.1:1", QUORATE_TIMEOUT: "50s" });
    screen.type("quorate get /x");
    await screen.shows(/nothing is listening at 127\.0\.0\.1:1; trying for 50s/);
    screen.key("C-c");
  });

  it.each(["bash", "zsh", "fish"] as const)("%s completes commands and keys of the cluster", async (name) => {
    if (!hasShell(name)) {
      console.log(`not tried, without ${name}`);
      return;
    }
    const { command, reads } = shells[name];
    using screen = new Screen(80, env, command);
    screen.type(`${reads}; clear; echo read`);
    await screen.shows(/^read$/m);
    screen.write("quorate hist");
    screen.key("Tab");
    await screen.shows(/quorate history/);
    await screen.completes("quorate history /scr", /quorate history \/screen\//);
    screen.write("a");
    screen.key("Enter");
    await screen.shows(/PUT\s+value of \/screen\/a|put\s+value of \/screen\/a/);
  });

  it("bash completes after an equals sign and after a quote", async () => {
    using screen = new Screen(80, env, shells.bash.command);
    screen.type(`${shells.bash.reads}; clear; echo read`);
    await screen.shows(/^read$/m);
    screen.write("quorate get --output=ra");
    screen.key("Tab");
    await screen.shows(/quorate get --output=raw/);
    await screen.completes("quorate get --output=raw '/scr", /quorate get --output=raw '\/screen\//);
    screen.write("a");
    screen.key("Enter");
    await screen.shows(/^value of \/screen\/a/m);
  });

  it("the shell completes keys, remembers lines, and runs commands on one connection", async () => {
    using screen = new Screen(80, env);
    screen.type("quorate shell");
    await screen.shows(/^quorate>/m);
    await screen.completes("get /scr", /^quorate> get \/screen\/$/m);
    screen.type("a");
    await screen.shows(/^value of \/screen\/a$/m);
    await cli(["put", "/spaces in/a key", "found"], cluster);
    await screen.completes("get /sp", /^quorate> get \/spaces\\ in\/$/m);
    await screen.completes("get /spaces\\ in/", /^quorate> get \/spaces\\ in\/a\\ key$/m);
    screen.key("Enter");
    await screen.shows(/^found$/m);
    screen.type("get /nobody");
    await screen.shows(/no such key/);
    for (let at = 0; at < 3; at += 1) screen.key("Up");
    screen.key("Enter");
    await screen.shows(/value of \/screen\/a[\s\S]*value of \/screen\/a/);
    screen.type("exit");
    await screen.shows(/^quorate> exit\n[$#]/m);
  });

  it.each(["get /x", "put /x y"])("Ctrl-C interrupts `%s` without exiting the shell", async (command) => {
    using screen = new Screen(80, env);
    screen.type("quorate shell");
    await screen.shows(/^quorate>/m);
    screen.type("get /screen/a");
    await screen.shows(/^value of \/screen\/a$/m);
    screen.type(`${command} --endpoints 127.0.0.1:1 --timeout 1h`);
    await screen.shows(/nothing is listening/);
    screen.key("C-c");
    await screen.shows(/\nquorate>$/);
    screen.type("get /screen/b");
    await screen.shows(/^value of \/screen\/b$/m);
  });
});

it.runIf(hasTmux)("a command whose terminal is closed exits cleanly, without a core dump", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-hangup-"));
  const [script, pid, code] = [join(folder, "script"), join(folder, "pid"), join(folder, "code")];
  const lines = [
    'trap "" HUP',
    `sh -c 'echo $$ >${pid}; exec quorate lock /screen/lock'`,
    `echo $? >${code}.new`,
    `mv ${code}.new ${code}`,
  ];
  writeFileSync(script, lines.join("\n"));
  const screen = new Screen(80, env);
  try {
    screen.type(`sh ${script}`);
    await screen.shows(/^\d+$/m);
  } finally {
    screen[Symbol.dispose]();
  }
  try {
    try {
      process.kill(Number(readFileSync(pid, "utf8")), "SIGHUP");
    } catch {
      // The process has already exited.
    }
    await eventually(() => existsSync(code), "the command to end");
    expect(Number(readFileSync(code, "utf8"))).toBe(128 + constants.signals.SIGHUP);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

describe("a batch from stdin", () => {
  it("a batch runs on one connection, and exits with the code of the first failed command", async () => {
    const input =
      "# two keys\nput /batch/a 'one value'\nquorate put /batch/b 2\nget /batch/none\nput /batch/c 3\n";
    const first = await cli(["shell"], { endpoints: cluster.endpoints, input });
    expect(first.code).toBe(1);
    expect(first.stdout).toMatch(/^\/batch\/a at revision \d+\n\/batch\/b at revision \d+\n$/);
    expect(first.stderr).toBe("quorate: /batch/none: no such key\n");
    const all = await cli(["shell", "--keep-going", "-o", "jsonl"], { endpoints: cluster.endpoints, input });
    expect(all.code).toBe(1);
    expect(
      all.stdout
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line).key),
    ).toEqual(["/batch/a", "/batch/b", "/batch/c"]);
  });
});
