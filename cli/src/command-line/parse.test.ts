import { describe, expect, it } from "vitest";
import { loadCatalogue } from "../catalogue.ts";
import { optionsOf } from "./command-tree.ts";
import { parseArguments, parseCommandLine } from "./parse.ts";

const catalogue = await loadCatalogue();

/** Returns the parsed arguments, including those after `--`. */
function read(...argv: string[]): Record<string, unknown> {
  const request = parseCommandLine(argv, catalogue);
  if (request.kind !== "run") return { kind: request.kind };
  return { command: request.command.name, ...request.input, afterDashes: request.afterDashes };
}

describe("a command line", () => {
  it.each([
    [["put", "/a", "007"], { value: "007" }],
    [["put", "/a", "0x10"], { value: "0x10" }],
    [["put", "/a", ""], { value: "" }],
    [["put", "/a", "-5"], { value: "-5" }],
    [["put", "/a", "-"], { value: "-" }],
    [["put", "/a", "help"], { value: "help" }],
    [["get", "/a", "-", "1e3", "get"], { key: "/a", more: ["-", "1e3", "get"] }],
    [["import"], { file: "-" }],
    [["import", "etcd", "/a"], { command: "import etcd", path: "/a" }],
    [["put", "/a", "-0.5"], { value: "-0.5" }],
    [["put", "/a", "'quoted'"], { value: "'quoted'" }],
    [["put", "/a", "--file", "-"], { file: "-" }],
    [["put", "/a", '--file="x"'], { file: '"x"' }],
    [["txn", "--then", "--x", '--then="y"', "--then", ""], { then: ["--x", '"y"', ""] }],
    [["get", "/a", "--revision", "-5"], { revision: "-5" }],
  ])("preserves the values in %j exactly as typed", (argv, values) => {
    expect(read(...argv)).toMatchObject(values);
  });

  it.each([
    [["ls", "-lrn5", "/a"], { long: true, recursive: true, limit: "5", path: "/a" }],
    [["ls", "-ojson"], { output: "json" }],
    [["-r", "--limit=5", "ls", "/a"], { recursive: true, limit: "5", path: "/a" }],
    [["ls", "-o=json"], { output: "json" }],
    [["put", "/a", "-f./x.json"], { file: "./x.json" }],
    [["get", "/a", "--long=true"], { long: true }],
    [["get", "/a", "--long", "--long=false"], { long: false }],
    [["get", "--long", "true"], { long: true, key: "true" }],
    [["get", "/a", "--output", "json", "--output=yaml"], { output: "yaml" }],
  ])("accepts the option syntax in %j", (argv, values) => {
    expect(read(...argv)).toMatchObject(values);
  });

  it("accepts etcdctl's connection options unless the command has an option of the same name", () => {
    const theirs = ["--cacert=ca", "--cert", "ann", "--key", "k", "--command-timeout=9s"];
    expect(read("status", ...theirs)).toMatchObject({
      tlsCa: "ca",
      tlsCert: "ann",
      tlsKey: "k",
      timeout: "9s",
    });
    expect(read(...theirs, "member", "list")).toMatchObject({
      command: "member list",
      tlsCert: "ann",
      tlsKey: "k",
    });
    expect(() => read(...theirs, "endpoint", "health")).toThrow("equivalent is `quorate doctor`");
    expect(read("service", "pick", "/s", "--key", "k")).toMatchObject({ key: "k", tlsKey: undefined });
  });

  it("gives advice for other tools' options that have no equivalent", () => {
    expect(() => read("get", "/a", "--prefix", "--keys-only")).toThrow("`quorate ls PATH --prefix`");
    expect(() => read("get", "/a", "--user=root:secret")).toThrow(/no option --user; .*quorate login USER/);
  });

  it("accepts other tools' names for equivalent options", () => {
    expect(read("ls", "/a", "--prefix", "-w", "json")).toMatchObject({ recursive: true, output: "json" });
    expect(read("watch", "/a", "--prefix", "--write-out=yaml")).toMatchObject({
      recursive: true,
      output: "yaml",
    });
  });

  it.each([
    [["snapshot", "status", "x.db"], "`quorate snapshot verify FILE`"],
    [["endpoint", "health"], "`quorate doctor`"],
    [["user", "add", "ann"], "`quorate user set NAME`, and then"],
    [["make-mirror", "b:2379"], "`quorate import etcd --from HOST:PORT`"],
    [["kv", "get", "a"], "`quorate get KEY`"],
    [["defrag"], "has no equivalent in Quorate"],
  ])("suggests the equivalent command for %j", (argv, answer) => {
    expect(() => read(...argv)).toThrow(answer);
  });

  it("accepts global options before and after the command name", () => {
    expect(read("--context", "lease", "lease", "-o", "json", "ls", "--timeout", "3s")).toMatchObject({
      command: "lease ls",
      context: "lease",
      output: "json",
      timeout: "3s",
    });
  });

  it("accepts the common aliases for list, delete and put in every command group", () => {
    for (const group of catalogue) {
      for (const { name } of "commands" in group ? group.commands : [group]) {
        const words = name.split(" ");
        const others = {
          ls: "list",
          list: "ls",
          rm: "remove",
          remove: "rm",
          del: "rm",
          set: "put",
          put: "set",
        };
        const other = Object.entries(others).find(([word]) => word === words.at(-1))?.[1];
        if (other === undefined) continue;
        expect(read(...words.slice(0, -1), other, "--help")).toEqual({ kind: "help" });
        const called = parseArguments([...words.slice(0, -1), other], catalogue).topic;
        expect(called?.name).toBe(name);
      }
    }
    expect(read("version")).toEqual({ kind: "version" });
  });

  it("has no command with an argument and an option of the same name, which yargs would merge", () => {
    const commands = catalogue.flatMap((each) => ("commands" in each ? each.commands : [each]));
    const clashes = commands.flatMap((command) =>
      Object.keys(command.positionals ?? {}).filter((key) => key in optionsOf(command)),
    );
    expect(clashes).toEqual([]);
  });

  it("does not parse the arguments after --", () => {
    expect(read("lock", "/l", "--", "env", "--help", "--", "-5", "")).toMatchObject({
      afterDashes: ["env", "--help", "--", "-5", ""],
    });
    expect(read("lock", "/l", "--").afterDashes).toEqual([]);
    expect(read("lock", "/l").afterDashes).toBeUndefined();
  });

  it.each([
    ["--no-timeout", /^get: there is no option --no-timeout/],
    ["--__proto__=1", /^get: there is no option --__proto__;/],
    ["--get-yargs-completions", /^get: there is no option --get-yargs-completions;/],
    ["--show-hidden", /^get: there is no option --show-hidden;/],
    ["--long.x", /^get: there is no option --long\.x;/],
    ["-x", /^get: there is no option -x;/],
    ["--more=/b", /^get: there is no option --more;/],
  ])("rejects the unknown option %s", (option, message) => {
    expect(() => read("get", "/a", option)).toThrow(message);
  });
});
