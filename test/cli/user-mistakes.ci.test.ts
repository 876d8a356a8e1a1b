import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { CLI, type CliEnd, CliProcess, cli } from "./cli-run.ts";

// Tests of typos, and of scripts that continue after a failure. They must not lose or change data, or produce
// misleading output.

let cluster: LocalCluster;
let client: Quorate;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  client = await cluster.connect();
  dir = mkdtempSync(join(tmpdir(), "quorate-slips-"));
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

const quorate = (...args: string[]): Promise<CliEnd> => cli(args, { endpoints: cluster.endpoints });
const given = (input: string, ...args: string[]): Promise<CliEnd> =>
  cli(args, { endpoints: cluster.endpoints, input });

/** Runs a shell script in which `q` invokes the CLI. */
function inShell(script: string): Promise<CliEnd> {
  return new Promise((resolve) => {
    const env = {
      ...process.env,
      QUORATE_ENDPOINTS: cluster.endpoints.join(),
      QUORATE_CONTEXTS: join(dir, "none"),
    };
    const lines = `q() { "${process.execPath}" "${CLI}" "$@"; }\n${script}`;
    execFile("bash", ["-c", lines], { cwd: dir, env }, (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr }),
    );
  });
}

it("a backup writes through a named pipe or a symlink without replacing it", async () => {
  await client.put("/kept", "x");
  const piped = await inShell(
    "mkfifo p; cat p > copy & q backup create p; wait; test -p p && q backup verify copy",
  );
  expect(piped).toMatchObject({ code: 0, stdout: expect.stringMatching(/copy is valid: 1 key/) });
  const linked = await inShell(
    "touch real; ln -s real link; q backup create link; test -L link && q backup verify real",
  );
  expect(linked).toMatchObject({ code: 0, stdout: expect.stringMatching(/real is valid/) });
  const nowhere = await quorate("backup", "create", "/nowhere/b");
  expect(nowhere.stderr).toMatch(/there is no directory \/nowhere$/m);
  expect(nowhere.stderr).not.toMatch(/defect/);
});

it("a backup that is interrupted leaves nothing behind", async () => {
  // The temporary file is replaced by a pipe, and this value overfills it, so the backup blocks halfway.
  await client.put("/large", randomBytes(200_000));
  const interrupted = await inShell(`
    (mkfifo "half.$BASHPID.part"; exec "${process.execPath}" "${CLI}" backup create half) & saving=$!
    until test -p "half.$saving.part"; do sleep 0.1; done
    exec 3< "half.$saving.part"
    head -c 1 <&3 > /dev/null
    kill -TERM $saving; wait $saving; echo "ended with $?"; ls | grep half`);
  expect(interrupted).toMatchObject({ stdout: "ended with 143\n" });
});

it("invalid UTF-8 is rejected instead of being silently replaced", async () => {
  for (const line of [
    "q put $'/dir\\xff' first",
    "q put /v $'caf\\xe9'",
    "printf 'put /s caf\\xe9\\n' | q shell",
  ]) {
    expect(await inShell(line)).toMatchObject({ code: 2, stderr: expect.stringMatching(/not valid UTF-8/) });
  }
  expect(await client.get("/v")).toBeUndefined();
});

it("a consumer command that does not exist consumes no messages", async () => {
  await client.queue("/queues/a").send("one");
  const end = await quorate("queue", "consume", "/queues/a", "--", "no-such-command");
  expect(end).toMatchObject({ code: 127, stderr: "quorate: no-such-command: no such command\n" });
  const script = 'cat; echo " $QUORATE_ATTEMPT"';
  await using consuming = new CliProcess(["queue", "consume", "/queues/a", "--", "sh", "-c", script], {
    endpoints: cluster.endpoints,
  });
  await consuming.prints(/^one \d\n$/);
});

it("terminating a command also terminates its child processes", async () => {
  const marker = `7${process.pid}`;
  await using watching = new CliProcess(
    ["watch", "/kept", "--initial", "--", "sh", "-c", `echo began; sleep ${marker}; true`],
    { endpoints: cluster.endpoints },
  );
  await watching.prints(/began/);
  watching.signal("SIGTERM");
  await watching.end();
  await eventually(
    async () => (await inShell(`pgrep -xf 'sleep ${marker}'`)).stdout === "",
    "nothing to go on",
  );
});

it("a document is either stored exactly as written or rejected", async () => {
  const merged = "base: &b {x: 1}\nprod: {<<: *b, y: 2}\n";
  expect((await given(merged, "config", "publish", "/config/a", "-")).code).toBe(0);
  expect(
    JSON.parse((await quorate("config", "get", "/config/a", "prod", "-o", "json")).stdout),
  ).toMatchObject({
    x: 1,
    y: 2,
  });
  const refusals: readonly (readonly [string, RegExp])[] = [
    ['{"id": 9007199254740993}', /id is 9007199254740993, which is too large to be read exactly/],
    ["", /is empty/],
    ["{a: [.nan]}", /a\[0\] is NaN/],
    ["!!set {a, b}", /JSON cannot represent/],
  ];
  for (const [text, why] of refusals) {
    const end = await given(text, "config", "set", "/config/a", "base", "-");
    expect(end).toMatchObject({ code: 2, stderr: expect.stringMatching(why) });
  }
  expect((await client.get("/config/a/base"))?.json()).toEqual({ x: 1 });
});

it("edit and rollback keep a key's lease, and never restore the key without it", async () => {
  const { id } = await client.grantLease(600_000);
  await client.put("/leased", "a", { lease: id });
  const env = { EDITOR: "sed -i s/a/b/" };
  expect((await cli(["edit", "/leased"], { endpoints: cluster.endpoints, env })).code).toBe(0);
  expect(await client.get("/leased")).toMatchObject({ lease: id });
  expect((await quorate("rollback", "/leased")).code).toBe(0);
  expect(await client.get("/leased")).toMatchObject({ lease: id });
  await client.revokeLease(id);
  expect(await quorate("rollback", "/leased")).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/was attached to lease \d+, which has ended/),
  });
  const nobody = { endpoints: cluster.endpoints, env: { EDITOR: "", VISUAL: "" } };
  expect(await cli(["edit", "/typo"], nobody)).toMatchObject({
    code: 2,
    stdout: "",
    stderr: expect.stringMatching(/stdin is not a terminal/),
  });
  const idle = { endpoints: cluster.endpoints, env: { EDITOR: "true" } };
  expect((await cli(["edit", "/typo"], idle)).stderr).toBe("quorate: /typo was not created\n");
  expect(await client.get("/typo")).toBeUndefined();
});

it("import rejects input that it cannot store exactly, and reports the line number", async () => {
  const broken = '{"key":"/b","value":"a"}\n{"key":"/b","value":"!!!!","encoding":"base64"}\n';
  expect(await given(broken, "import")).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/line 2 .*base64/),
  });
  expect(await quorate("import", join(dir, "nobody"))).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^quorate: import: ENOENT[^\n]*\n$/),
  });
  const bad = '{"key":"/b","value":"a"}\n{"key":"bad","value":"b"}\n';
  for (const args of [["--dry-run"], []]) {
    expect(await given(bad, "import", ...args)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/line 2/),
    });
  }
  const twice = '{"key":"/b","value":"a"}\n{"key":"/b","value":"b"}\n';
  expect((await given(twice, "import")).code).toBe(0);
  expect((await client.get("/b"))?.text()).toBe("b");
});

it("endless input is rejected without exhausting memory", async () => {
  for (const line of [
    "q put /endless --file /dev/zero",
    "q put /endless - < /dev/zero",
    "q import /dev/zero",
    "q txn /dev/zero",
  ]) {
    expect(await inShell(line)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/exceeds 16777216 bytes/),
    });
  }
  expect(await client.get("/endless")).toBeUndefined();
});

it("context commands report accurately which context is active, and hide its token", async () => {
  const env = { QUORATE_CONTEXTS: join(dir, "contexts.json") };
  expect((await cli(["context", "set", "prod", "--endpoints", "127.0.0.1:9"], { env })).code).toBe(0);
  expect(JSON.parse(readFileSync(env.QUORATE_CONTEXTS, "utf8")).current).toBeUndefined();
  const used = await cli(["context", "use", "prod"], { env, endpoints: cluster.endpoints });
  expect(used.stderr).toMatch(/QUORATE_ENDPOINTS in the environment overrides the context/);
  await inShell("q cert init --dir c");
  const keeps = `QUORATE_CONTEXTS=${env.QUORATE_CONTEXTS} q context`;
  const options = "--tls-ca c/ca.crt --tls-key c/ca.key --token secret";
  const listed = await inShell(`${keeps} set tls ${options} -o json; ${keeps} list; ${keeps} list -o json`);
  expect(listed.stdout).toContain(`--tls-ca ${join(dir, "c/ca.crt")} --tls-key ${join(dir, "c/ca.key")}`);
  expect(listed.stdout).not.toContain("secret");
  expect(JSON.parse(readFileSync(env.QUORATE_CONTEXTS, "utf8")).contexts.tls.token).toBe("secret");
  const gone = await cli(["context", "list"], { env: { ...env, QUORATE_CONTEXT: "gone" } });
  expect(gone).toMatchObject({ code: 0, stdout: expect.stringMatching(/\* prod/) });
});

it("invalid input is reported, and changes nothing", async () => {
  await client.put("/owner", "me");
  const txn = await quorate("txn", "--if", "/owner == me", "--then", "put /r then", "--else", "put /r else");
  expect(txn).toMatchObject({ code: 2, stderr: expect.stringMatching(/cannot parse/) });
  expect(await client.get("/r")).toBeUndefined();
  for (const kind of ["user", "role"]) {
    expect(await quorate(kind, "rm", "an")).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(new RegExp(`there is no ${kind} an`)),
    });
  }
  expect(await quorate("doctor", "http://127.0.0.1:74002")).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^quorate: doctor: .* is not a URL; expected one such as .*\n$/),
  });
  expect(await quorate("diff", "/nobody")).toMatchObject({ code: 2 });
  expect(await quorate("diff", "/owner", "--to", "99999999")).toMatchObject({ code: 2 });
  const month = await quorate("cron", "/jobs/a", "0 0 * 13 *", "--", "true");
  expect(month).toMatchObject({ code: 2, stderr: expect.stringMatching(/month 1-12/) });
  const days = await quorate("cert", "init", "--dir", join(dir, "certs"), "--days", "99999999");
  expect(days).toMatchObject({ code: 2, stderr: expect.stringMatching(/more than/) });
});

it("YAML output has the same meaning for YAML 1.1 parsers", async () => {
  for (const value of ["no", "12:30:45", "1_000", "="]) await client.put(`/yaml/${value.length}`, value);
  expect((await quorate("get", "/yaml/2", "-o", "yaml")).stdout).toMatch(/^value: "no"$/m);
  expect((await quorate("get", "/yaml/8", "-o", "yaml")).stdout).toMatch(/^value: "12:30:45"$/m);
  expect((await quorate("get", "/yaml/2", "-o", "table")).stdout).toMatch(/^FIELD +VALUE\n/);
});
