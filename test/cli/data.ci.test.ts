import { randomBytes } from "node:crypto";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { op, type Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { CLI, type CliEnd, type CliOptions, CliProcess, cli, cliProcess } from "./cli-run.ts";

let cluster: LocalCluster;
/** An SDK client for setup and verification. */
let client: Quorate;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  client = await cluster.connect();
  dir = mkdtempSync(join(tmpdir(), "quorate-data-"));
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

const quorate = (args: readonly string[], options: CliOptions = {}): Promise<CliEnd> =>
  cli(args, { endpoints: cluster.endpoints, ...options });

/** Runs a command that must succeed, and returns what it printed. */
async function output(args: readonly string[], options: CliOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await quorate(args, options);
  expect({ code, stderr }, args.join(" ")).toEqual({ code: 0, stderr: "" });
  return stdout;
}

const textOf = async (key: string): Promise<string | undefined> => (await client.get(key))?.text();

describe("a value", () => {
  it("a value round-trips byte for byte, and an oversized one gets a clear error", async () => {
    const bytes = randomBytes(1_572_864);
    const file = join(dir, "random");
    writeFileSync(file, bytes);
    await output(["put", "/bytes/file", "--file", "-"], { input: "from stdin" });
    expect(await output(["get", "/bytes/file"])).toBe("from stdin");
    await output(["put", "/bytes/file", "--file", file]);
    await output(["put", "/bytes/stdin", "-"], { input: bytes });
    expect(Buffer.compare((await client.get("/bytes/stdin"))?.value ?? Buffer.of(), bytes)).toBe(0);
    await using get = new CliProcess(["get", "/bytes/file"], { endpoints: cluster.endpoints });
    expect((await get.end()).code).toBe(0);
    expect(Buffer.compare(get.bytes, bytes)).toBe(0);
    const large = await cliProcess(["put", "/bytes/large", "-"], {
      endpoints: cluster.endpoints,
      input: Buffer.alloc(10_485_760),
    });
    expect(large).toMatchObject({ code: 2, stdout: "" });
    expect(large.stderr).toMatch(/^quorate: [^\n]*1572864[^\n]*\n$/);
  });

  it("--long prints a key's metadata, and a directory is reported as such", async () => {
    await client.put("/long/key", "text");
    expect(await output(["get", "/long/key", "--long"])).toMatch(
      /^key +\/long\/key\nvalue +text\nsize +4 bytes\ncreated +revision \d+\nmodified +revision \d+, version 1\nat +\S+Z\nlease +none\n$/,
    );
    const directory = await quorate(["get", "/long"]);
    expect(directory).toMatchObject({ code: 1, stdout: "" });
    expect(directory.stderr).toContain("`quorate ls /long` lists them");
  });
});

describe("txn", () => {
  it("txn runs the success branch, or the failure branch with exit code 1, from options, a file or stdin", async () => {
    await client.put("/txn/owner", "me");
    const handOver = ["--if", "/txn/owner = me", "--then", "put /txn/owner you", "--else", "get /txn/owner"];
    expect(await output(["txn", ...handOver])).toMatch(/^put \/txn\/owner\nthen at revision \d+\n$/);
    const late = await quorate(["txn", ...handOver]);
    expect(late).toMatchObject({ code: 1, stderr: "" });
    expect(late.stdout).toMatch(/^\/txn\/owner = you\nelse at revision \d+\n$/);
    const text = "# and back\nif /txn/owner = you\nthen put /txn/owner me\nthen get /txn/owner\n";
    const file = join(dir, "back.txn");
    writeFileSync(file, text);
    expect(JSON.parse(await output(["txn", file, "--output", "json"]))).toMatchObject({
      succeeded: true,
      results: [{ kind: "put" }, { kind: "get", entry: { value: "me" } }],
    });
    expect((await quorate(["txn", "-"], { input: text })).code).toBe(1);
    expect((await quorate(["txn"])).code).toBe(2);
  });
});

describe("key history", () => {
  it("diff and rollback compare and restore earlier versions of a key", async () => {
    await client.put("/past", "a\nb\n");
    await client.put("/past", "a\nc\n");
    const changed = await quorate(["diff", "/past"]);
    expect(changed.code).toBe(1);
    expect(changed.stdout).toMatch(/^--- \/past at revision \d+.*\n\+\+\+ .*\n@@ .*\n a\n-b\n\+c\n$/);
    expect(await output(["rollback", "/past"])).toMatch(
      /^rolled back \/past to revision \d+; now at revision \d+\n$/,
    );
    expect(await textOf("/past")).toBe("a\nb\n");
    await client.delete("/past");
    await output(["rollback", "/past"]);
    expect(await textOf("/past")).toBe("a\nb\n");
    expect(await quorate(["rollback", "/never"])).toMatchObject({
      code: 1,
      stderr: "quorate: /never: no such key\n",
    });
  });

  it("rollback suggests how to restore a deleted subtree, despite later, smaller deletions", async () => {
    for (const key of ["a", "b", "c"]) await client.put(`/tenants/${key}`, key);
    const { revision } = await client.delete("/tenants", { recursive: true });
    await client.put("/tenants/d", "d");
    await client.delete("/tenants/d");
    const { code, stderr } = await quorate(["rollback", "/tenants"]);
    expect(code).toBe(1);
    expect(stderr).toContain(`3 keys below it were deleted at revision ${revision}`);
    expect(stderr).toContain(`but 1 key below it was deleted at revision ${revision + 2}`);
    const [, exporting = "", revisionBefore = ""] =
      /Before that.*`quorate (export \S+ --revision) (\d+) \|/.exec(stderr) ?? [];
    const input = await output([...exporting.split(" "), revisionBefore]);
    await output(["import"], { input });
    expect(await textOf("/tenants/b")).toBe("b");
    expect(await textOf("/tenants/d")).toBeUndefined();
  });

  it("the advice for a large move keeps the messages of a queue, and an import without them fails", async () => {
    await Promise.all(Array.from({ length: 70 }, () => client.queue("/big/q").send("x")));
    const advice = /`quorate (export .*) \| quorate (import [^`]*)`/;
    const [, exporting, importing] = advice.exec((await quorate(["mv", "/big", "/big2"])).stderr);
    const input = await output(exporting.split(" "));
    expect(await quorate(["import", "--from", "/big", "--to", "/big2"], { input })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("--recipes /big2"),
    });
    await output(importing.split(" "), { input });
    expect((await client.queue("/big2/q").count()).ready).toBe(70);
  });

  it("import writes an export under another path, and reports a TTL that it removes", async () => {
    for (const key of ["/blue", "/blue/db"]) await client.put(key, key);
    await client.put("/green/db", "old", { ttlMs: 3_600_000 });
    const input = await output(["export", "/blue"]);
    const { stderr } = await quorate(["import", "--changed", "--from", "/blue", "--to", "/green/"], {
      input,
    });
    expect([await textOf("/green"), await textOf("/green/db")]).toEqual(["/blue", "/blue/db"]);
    expect(stderr).toContain("removes the TTL or lease of 1 key");
    for (const options of [
      ["--to", "/red"],
      ["--from", "/blu", "--to", "/red"],
    ])
      expect(await quorate(["import", ...options], { input })).toMatchObject({ code: 2 });
  });
});

describe("edit", () => {
  const editor = (script: string): NodeJS.ProcessEnv => {
    const file = join(dir, "editor.sh");
    writeFileSync(file, `#!/bin/sh\n${script}\n`);
    chmodSync(file, 0o755);
    return { VISUAL: "", EDITOR: file };
  };

  it("edit saves the editor's result, unless the key changed concurrently", async () => {
    await client.put("/edited", "one");
    await output(["edit", "/edited"], { env: editor('printf " two" >> "$1"') });
    expect(await textOf("/edited")).toBe("one two");
    const same = await quorate(["edit", "/edited"], { env: editor("true") });
    expect(same).toEqual({ code: 0, stdout: "", stderr: "quorate: /edited is unchanged\n" });
    // Editors append a final newline.
    const saved = await quorate(["edit", "/edited"], { env: editor('echo >> "$1"') });
    expect(saved.stderr).toBe("quorate: /edited is unchanged\n");
    await output(["edit", "/edited/new"], { env: editor('echo one > "$1"') });
    await output(["edit", "/edited/lines"], { env: editor('printf "a\\nb\\n" > "$1"') });
    expect([await textOf("/edited/new"), await textOf("/edited/lines")]).toEqual(["one", "a\nb\n"]);
    const command = `"${process.execPath}" "${CLI}"`;
    const raced = await quorate(["edit", "/edited"], {
      env: editor(`${command} put /edited other >/dev/null; printf mine > "$1"`),
    });
    expect(raced.code).toBe(1);
    expect(raced.stderr).toContain("was changed by another client in the meantime");
    const kept = /your text is in (\S+)/.exec(raced.stderr)?.[1] ?? "";
    expect(readFileSync(kept, "utf8")).toBe("mine");
    rmSync(join(kept, ".."), { recursive: true });
    expect(await textOf("/edited")).toBe("other");
  });
});

describe("a subtree", () => {
  it("export and import preserve a subtree byte for byte, except for leased keys", async () => {
    await client.put("/from/text", "ü\n");
    await client.put("/from/bytes", Uint8Array.of(0xff, 0, 1));
    await client.put("/from/leased", "x", { lease: "session" });
    const exported = await output(["export", "/from"]);
    await client.delete("/from", { recursive: true });
    const imported = await quorate(["import"], { input: exported });
    expect(imported).toMatchObject({ code: 0, stdout: "imported 2 keys\n" });
    expect(imported.stderr).toContain("left out 1 key whose TTL or lease");
    expect((await client.list("/from")).nodes.map(({ entry }) => [...(entry?.value ?? [])])).toEqual([
      [0xff, 0, 1],
      [...Buffer.from("ü\n")],
    ]);
    const wrong = await quorate(["import"], { input: "{}\n" });
    expect(wrong).toMatchObject({ code: 2, stderr: expect.stringMatching(/line 1 has no key/) });
  });

  it("an import from etcd keeps every key, converts keys to paths on request, and never merges two keys", async () => {
    const kvs = ["/twin", "registry/", "twin", "\u00ff"].map((key) => ({
      key: Buffer.from(key, "latin1").toString("base64"),
      create_revision: 1,
      value: Buffer.from(key, "latin1").toString("base64"),
    }));
    const input = JSON.stringify({ header: {}, kvs });
    const imported = await quorate(["import"], { input });
    expect(imported).toMatchObject({ code: 0, stdout: "imported 4 keys\n" });
    expect(imported.stderr).toContain('1 key without a leading "/"');
    const names = ["/twin", "etcd:registry/", "etcd:twin", "etcd:%ff"];
    expect(await Promise.all(names.map(textOf))).toEqual(["/twin", "registry/", "twin", "\ufffd"]);
    const clash = await quorate(["import", "--slash"], { input });
    expect(clash).toMatchObject({ code: 2, stdout: "" });
    expect(clash.stderr).toContain("/twin and etcd:twin would become the same key");
    const other = JSON.stringify({ header: {}, kvs: kvs.slice(1) });
    expect(await output(["import", "--slash"], { input: other })).toBe("imported 3 keys\n");
    expect(await textOf("/twin")).toBe("twin");
  });

  it("export writes JSON Lines for -o json too, and an empty subtree is an error only for YAML", async () => {
    await client.put("/lines/a", "1");
    expect(await output(["export", "/lines", "-o", "json"])).toBe(await output(["export", "/lines"]));
    const nothing = { stdout: "", stderr: "quorate: /typo: no keys at or below this path\n" };
    expect(await quorate(["export", "/typo"])).toMatchObject({ code: 0, ...nothing });
    expect(await quorate(["export", "/typo", "-o", "yaml"])).toMatchObject({ code: 1, ...nothing });
  });

  it("a YAML export omits revisions, and can be edited, diffed, and imported with only its changed keys", async () => {
    await client.put("/yaml/lines", "one\ntwo\n");
    await client.put("/yaml/same", "5");
    await client.put("/yaml/bytes", Uint8Array.of(0xff));
    const exported = await output(["export", "/yaml", "--bare", "-o", "yaml"]);
    expect(exported).not.toContain("evision");
    const edited = `${exported.replace("two", "three")}--- # by hand\n- { key: /yaml/new, value: "1" }\n`;
    const compared = await quorate(["import", "--changed", "--dry-run"], { input: edited });
    expect(compared.stdout.split("\n")).toEqual([
      "~ /yaml/lines: one\\ntwo\\n -> one\\nthree\\n",
      "+ /yaml/new: 1",
      "would import 2 keys of 4, 1 of them new",
      "",
    ]);
    expect(await client.get("/yaml/new")).toBeUndefined();
    const before = await client.get("/yaml/same");
    const imported = await quorate(["import", "--changed"], { input: edited });
    expect(imported).toMatchObject({ code: 0, stdout: "imported 2 keys of 4, 1 of them new\n" });
    expect((await client.get("/yaml/lines"))?.text()).toBe("one\nthree\n");
    expect(await client.get("/yaml/same")).toEqual(before);
    const again = await quorate(["import", "--changed", "-o", "json"], { input: edited });
    expect(JSON.parse(again.stdout)).toEqual({ keys: 4, leftOut: 0, created: 0, overwritten: 0 });
    const number = await quorate(["import"], { input: "\nkey: /yaml/n\nvalue: 5\n" });
    expect(number).toMatchObject({ code: 2, stderr: expect.stringMatching(/line 2 .* write it in quotes/) });
  });

  it("tree, cp and mv include keys that are not valid paths", async () => {
    const names = (directory: string) => [
      `etcd:${directory}/%ffx`,
      `${directory}/a`,
      `etcd:${directory}/dir/`,
    ];
    const below = async (directory: string) =>
      (await output(["ls", "-r", directory])).split("\n").slice(0, -1).sort();
    for (const name of names("/source")) await client.put(name, "1");
    for (const name of ["etcd:/source/%ffx", "etcd:/source/dir/"])
      expect(await output(["tree", "/source"])).toContain(name);
    await output(["cp", "/source", "/source-copy"]);
    await output(["mv", "/source", "/target"]);
    for (const directory of ["/source-copy", "/target"])
      expect(await below(directory)).toEqual(names(directory).sort());
    expect((await client.stat("/source")).keys).toBe(0);
    expect((await quorate(["mv", "/target", "etcd:/target/dir/"])).stderr).toContain("/target into itself");
    for (const directory of ["/source-copy", "/target"]) await client.delete(directory, { recursive: true });
  });

  it("cp and mv of a subtree are atomic", async () => {
    for (const key of ["/cp", "/cp/a", "/cp/a/b"]) await client.put(key, key);
    expect(await output(["cp", "/cp", "/copy"])).toMatch(/^copied 3 keys at revision \d+\n$/);
    expect((await quorate(["cp", "/cp", "/copy"])).stderr).toContain("there are 3 keys at /copy already");
    await output(["cp", "/cp", "/copy", "--overwrite"]);
    for (const path of ["/cp", "/cp/a", "/cp2"]) await client.quota.set(path, { keysMax: 5 });
    const moved = await quorate(["mv", "/cp", "/moved"]);
    expect(moved).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("the quota of /cp stays there"),
    });
    expect(moved.stderr).toContain("the quota of /cp/a stays there: use `quorate quota set` for /moved/a");
    expect(moved.stderr).not.toContain("/cp2");
    expect(await textOf("/moved/a/b")).toBe("/cp/a/b");
    expect((await client.stat("/moved")).keys).toBe(3);
    expect((await client.stat("/cp")).keys).toBe(0);
    expect((await quorate(["mv", "/moved", "/moved/deeper"])).code).toBe(2);
    // Copying "/" always fails, since every destination is inside it. Copying a subtree to "/" puts its
    // children at the top level.
    expect((await quorate(["cp", "/", "/all"])).stderr).toContain("cannot copy / into itself (/all)");
    await client.put("/hoist/hoisted", "up");
    await output(["cp", "/hoist", "/", "--overwrite"]);
    expect(await textOf("/hoisted")).toBe("up");
    const many = Array.from({ length: 70 }, (_, i) => op.put(`/many/${i}`, ""));
    await client.txn({ then: many });
    const refused = await quorate(["cp", "/many", "/more"]);
    expect(refused).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/70 keys .* exceeds the limits of one transaction/),
    });
  });

  it("del previews a recursive delete, and does not prompt in a script", async () => {
    for (const key of ["/gone/a", "/gone/b"]) await client.put(key, "");
    expect(await output(["del", "/gone", "-r", "--dry-run"])).toBe("/gone/a\n/gone/b\n");
    expect(await output(["del", "/gone", "-r"])).toMatch(/^deleted 2 keys at revision \d+\n$/);
  });
});

describe("watch -- command", () => {
  it("watch runs a command for each event in order, with the value on stdin, and stops if it fails", async () => {
    const log = join(dir, "events");
    const script = `echo "$QUORATE_EVENT_KIND $QUORATE_EVENT_KEY $(cat)" >> ${log}; [ "$QUORATE_EVENT_KIND" = put ] || exit 9`;
    await client.put("/run/a", "1");
    await using watch = new CliProcess(["watch", "/run", "-r", "--initial", "--", "sh", "-c", script], {
      endpoints: cluster.endpoints,
    });
    await eventually(() => existsSync(log), "the first event");
    await client.put("/run/b", "2");
    await client.delete("/run/a");
    const { code, stderr } = await watch.end();
    expect(code).toBe(9);
    expect(stderr).toBe("quorate: sh exited with 9 for /run/a\n");
    expect(readFileSync(log, "utf8").split("\n").sort()).toEqual([
      "",
      "delete /run/a ",
      "put /run/a 1",
      "put /run/b 2",
    ]);
  });
});

// Completion offers no keys if the cluster does not respond at once, so these tests try again.
describe("completion", () => {
  const words = async (typed: string): Promise<string[]> =>
    (await eventually(() => output(["complete", "--", "get", typed]))).trimEnd().split("\n");

  it("completion offers the cluster's keys, and prints nothing without a cluster", async () => {
    await client.put("/complete/key", "");
    expect(await words("/comp")).toEqual(["/complete/"]);
    expect(await words("/complete/")).toEqual(["/complete/key"]);
    const nowhere = await cli(["complete", "--", "get", "/comp"], { endpoints: ["127.0.0.1:1"] });
    expect(nowhere).toMatchObject({ code: 0, stdout: "", stderr: "" });
    await client.put("/complete/a folder/key", "");
    const lines = String.raw`"quorate get /complete/k" "quorate get /complete/a\ folder/k" "quorate completion "`;
    const script = `${await output(["completion", "bash"])}
quorate() { "${process.execPath}" "${CLI}" "$@"; }
for COMP_LINE in ${lines}; do COMP_POINT=\${#COMP_LINE}; _quorate; echo "\${COMPREPLY[@]}"; done`;
    await eventuallyPasses(async () => {
      const bash = await quorate(["lock", "/locks/completion", "--", "bash", "-c", script]);
      expect(bash).toMatchObject({
        code: 0,
        stdout: "/complete/key\n/complete/a\\ folder/key\nbash zsh fish\n",
      });
    });
  });

  it("completion finds keys beyond the display limit, and does not complete past omitted candidates", async () => {
    const names = Array.from({ length: 240 }, (_, at) => `a-${String(at).padStart(3, "0")}`);
    for (const part of [names.slice(0, 120), names.slice(120), ["b", "b-2", "b/below"]]) {
      await client.txn({ then: part.map((name) => op.put(`/many/${name}`, "")) });
    }
    expect(await words("/many/b")).toEqual(["/many/b/", "/many/b-2"]);
    expect(await words("/many/b-2")).toEqual(["/many/b-2"]);
    expect(await words("/many/a-23")).toEqual(names.slice(230).map((name) => `/many/${name}`));
    // A shell completes to the common prefix of all candidates.
    expect(await words("/many/")).toContain("/many/");
  });
});
