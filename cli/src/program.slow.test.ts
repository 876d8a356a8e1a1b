import { describe, expect, it } from "vitest";
import { memoryTerminal } from "../test-support/memory-terminal.ts";
import { commandsFor, loadCatalogue } from "./catalogue.ts";
import { parseCommandLine } from "./command-line/parse.ts";
import { runCli } from "./program.ts";

const catalogue = await loadCatalogue();
const commands = catalogue.flatMap((each) => ("commands" in each ? [each, ...each.commands] : [each]));

/** Nothing listens on port 1 of this machine. */
const nowhere = ["--endpoints", "127.0.0.1:1", "--timeout", "300ms"];

async function run(
  argv: readonly string[],
  env = {},
): Promise<{ code: number; stdout: string; stderr: string }> {
  const terminal = memoryTerminal(env);
  const code = await runCli(argv, terminal);
  return { code, stdout: terminal.stdout(), stderr: terminal.stderr() };
}

describe("the command line", () => {
  it("waits for its reader after it has reported an error of the SDK", async () => {
    const terminal = memoryTerminal();
    let flushed = "";
    const flush = async (): Promise<void> => {
      flushed = terminal.stderr();
    };
    expect(await runCli(["get", "/a", ...nowhere], { ...terminal, flush })).toBe(3);
    expect(flushed).toContain("check --endpoints");
  });

  it.each([
    [[], /give a command, for example `quorate status`/],
    [["nonsense"], /nonsense/],
    [["statu"], /"statu"; did you mean status\?/],
    [["gte", "/a"], /did you mean get\?/],
    [["lock", "/a", "--wiat", "1s"], /did you mean --wait\?/],
    [["lock", "/a", "date"], /Unknown argument: date; usage: .* \[-- command…\]/],
    [["defrag"], /it has no equivalent in Quorate: state.db/],
    [["get"], /get: Missing required argument: key; usage: quorate get <key>/],
    [["lease", "grnt"], /lease: there is no command "grnt"; did you mean grant\?/],
    [["lease"], /lease: give one of ls, get, grant/],
    [["stat", "/a", "/b"], /Unknown argument: \/b/],
    [["get", "/a", "--nonsense"], /no option --nonsense/],
    [["get", "/a", "--outptu", "json"], /did you mean --output/],
    [["get", "/a", "--long=maybe"], /Argument unexpected for: long/],
    [["get", "/a", "--revision", "--long"], /Not enough arguments following: revision/],
    [["get", "/a", "-o"], /Not enough arguments following: output/],
    [["cp"], /cp: Missing required arguments: from, to/],
    [["lease", "--once", "get", "1"], /lease get: there is no option --once/],
    [["config", "--note", "set", "/a", "b", "c"], /options must follow the name of the command/],
    [["get", "/a", "--", "x"], /nothing after --/],
    [["get", "/a", "--revision", "x"], /--revision/],
    [["get", "/a", "--output", "xml"], /output, Given: "xml", Choices: "text", "json"/],
    [["status", "--output", "raw"], /status does not support raw; it supports text, json/],
    [["completion", "tcsh"], /Choices: "bash", "zsh", "fish"/],
    [["member", "update", "n2"], /--peer-address is missing/],
    [["get", "/a", "--endpoints"], /endpoints/],
    [["get", "/a", "--endpoints", "a:b"], /host:port/],
    [["get", "/a", "--timeout", "soon"], /--timeout/],
    [["put", "/a"], /<value> is missing/],
    [["put", "/a", "1", "--", "2"], /one value/],
    [["put", "/a", "-x"], /no option -x; an argument that starts with a dash goes after --/],
    [["put", "/a", "--file", "/nowhere/at/all"], /--file: ENOENT/],
    [["put", "/a", "1", "--fence-key", "/l"], /must be given together/],
    [["watch", "/a", "--initial", "--from-revision", "1"], /cannot be combined/],
    [["elect", "/e", "--", "true"], /candidate's name/],
    [["elect", "/e", "me", "--observe"], /takes no <name>/],
    [["dev", "--nodes", "4"], /nodes/],
    [["dev", "--port", "65530"], /65530/],
  ])("rejects %j with a one-line usage error", async (argv, message) => {
    const { code, stdout, stderr } = await run(argv);
    expect(code).toBe(2);
    expect(stdout).toBe("");
    expect(stderr).toMatch(message);
    expect(stderr).toMatch(/^quorate: [^\n]*\n$/);
  });

  it.each([
    ["get", "/a"],
    ["put", "/a", "1"],
    ["del", "/a"],
    ["ls"],
    ["tree"],
    ["lock", "/l", "--", "true"],
    ["elect", "/e", "me", "--", "true"],
    ["status"],
  ])("%s reports an unreachable cluster with exit code 3 and no stack trace", async (...argv) => {
    const dashes = argv.indexOf("--");
    const at = dashes < 0 ? argv.length : dashes;
    const { code, stderr } = await run([...argv.slice(0, at), ...nowhere, ...argv.slice(at)]);
    expect(code).toBe(3);
    // `status` first prints why each node is unreachable.
    expect(stderr).toMatch(
      /^(?:quorate: \S+ cannot be reached: [^\n]*\n)?quorate: [^\n]*--endpoints[^\n]*\n$/,
    );
  });

  it("prints a stack trace when asked to", async () => {
    expect((await run(["get", "/a", ...nowhere], { QUORATE_DEBUG: "1" })).stderr).toContain("\n    at ");
  });

  it("lists unreachable nodes in the one JSON document of status", async () => {
    const { stdout } = await run(["status", "--output", "json", ...nowhere]);
    expect(JSON.parse(stdout)).toEqual({
      nodes: [
        {
          name: null,
          endpoint: "127.0.0.1:1",
          role: "unreachable",
          term: null,
          revision: null,
          appliedIndex: null,
          history: null,
          version: null,
          diskLow: null,
          memoryLow: null,
          problem: "connection refused: nothing is listening on that port",
        },
      ],
      strangers: [],
    });
  });

  it.each(commands.filter(({ name }) => name !== "server"))(
    "has help for $name with its usage and examples, within the width of the terminal",
    async ({ name, examples }) => {
      for (const columns of [60, 100]) {
        const terminal = { ...memoryTerminal(), columns };
        expect(await runCli([...name.split(" "), "--help"], terminal)).toBe(0);
        const lines = terminal.stdout().split("\n");
        expect(lines[0]).toMatch(new RegExp(`^Usage: quorate ${name} `));
        const commandLines = examples.map(([line]) => `  ${line}`);
        expect(commandLines).not.toEqual([]);
        expect(lines).toEqual(expect.arrayContaining(commandLines));
        const long = lines.filter(
          (line) => line.length > columns && !commandLines.includes(line) && /\s\S+\s+\S/.test(line),
        );
        expect(long).toEqual([]);
      }
    },
  );

  it("finds each command by its name alone", async () => {
    for (const command of catalogue) {
      const first = command.name.split(" ")[0];
      const sameWord = catalogue.filter(({ name }) => name.split(" ")[0] === first);
      expect(await commandsFor(first)).toEqual(sameWord);
    }
    expect(await commandsFor("constructor")).toEqual(catalogue);
  });

  it("every help example is a valid command line", () => {
    for (const [line] of commands.flatMap(({ examples }) => examples)) {
      const [call = ""] = line.slice(line.indexOf("quorate ") + 8).split(/ (?:[|<>]|&&) |\)"$/);
      const argv = (call.match(/"[^"]*"|'[^']*'|[^\s"']+/g) ?? []).map((word) =>
        word.replace(/^["']|["']$/g, ""),
      );
      if (argv[0] === "server") continue;
      expect(() => parseCommandLine(argv, catalogue), line).not.toThrow();
    }
  });

  it("lists every command under a heading, and names pages that exist", async () => {
    const { stdout } = await run(["--help"]);
    expect(stdout).toMatch(/^Locks and coordination:\n {2}lock +Run a command/m);
    for (const { name } of commands.filter((each) => !("hidden" in each)))
      expect(stdout).toContain(`\n  ${name.split(" ")[0]} `);
    const pages = [...stdout.matchAll(/quorate help ([a-z-]+) +(.*)/g)];
    expect(pages).toHaveLength(4);
    for (const [, page = "", title] of pages)
      expect((await run(["help", page])).stdout).toContain(`${title}:`);
  });

  it("warns that the requested help topic does not exist", async () => {
    expect(await run(["help", "stauts"])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("More help:"),
      stderr: expect.stringContaining("did you mean status?"),
    });
    expect((await run(["member", "ad", "--help"])).stderr).toContain('there is no command "ad"');
    for (const line of [["help"], ["help", "member"]]) expect((await run(line)).stderr).toBe("");
  });

  it("omits the global options from the help of a command that has none", async () => {
    expect((await run(["dev", "--help"])).stdout).not.toContain("Global options");
  });

  it("lists the exit codes in the help", async () => {
    expect((await run(["help", "exit-codes"])).stdout).toMatch(/4 +outcome unknown/);
  });
});
