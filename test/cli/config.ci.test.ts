import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { type CliEnd, CliProcess, cli } from "./cli-run.ts";

let cluster: LocalCluster;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  dir = mkdtempSync(join(tmpdir(), "quorate-config-"));
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

async function config(...args: string[]): Promise<CliEnd> {
  return await cli(["config", ...args], { endpoints: cluster.endpoints });
}

async function output(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await config(...args);
  expect({ code, stderr }, args.join(" ")).toEqual({ code: 0, stderr: "" });
  return stdout;
}

function file(name: string, text: string): string {
  const path = join(dir, name);
  writeFileSync(path, text);
  return path;
}

/** Extracts the revision from the end of a line. */
function revisionOf(line: string): string {
  return /at revision (\d+)/.exec(line)?.[1] ?? line;
}

it("config publishes documents atomically, shows the changes, and rolls back", async () => {
  const shop = "/config/shop";
  expect(await config("get", shop)).toMatchObject({
    code: 1,
    stderr: `quorate: ${shop}: there are no documents below it\n`,
  });
  const text = "limits: {requests: 100}\nbanner: sale\n";
  const first = revisionOf(await output("publish", shop, file("shop.yaml", text), "--note", "for the sale"));
  expect(JSON.parse(await output("get", shop))).toEqual({ banner: "sale", limits: { requests: 100 } });
  expect(await output("get", shop, "limits", "--output", "yaml")).toBe("requests: 100\n");
  expect(await output("get", shop, "banner")).toBe('"sale"\n');

  await output("set", shop, "limits", "{requests: 200}");
  expect(await output("diff", shop)).toBe("limits.requests: 100 → 200\n");
  expect(await config("set", shop, "limits", "1", "--if-revision", first)).toMatchObject({ code: 1 });
  const pruned = await config("publish", shop, file("less.yaml", "limits: {requests: 300}"), "--prune");
  expect(pruned).toMatchObject({ code: 0, stderr: expect.stringContaining(`note: removed from ${shop}: `) });
  expect(JSON.parse(await output("get", shop))).toEqual({ limits: { requests: 300 } });

  await output("rollback", shop, first);
  expect(JSON.parse(await output("get", shop))).toEqual({ banner: "sale", limits: { requests: 100 } });
  expect(await output("versions", shop)).toMatch(/for the sale\n$/);
});

it("a JSON Schema stored in the cluster applies to every publisher", async () => {
  const web = "/config/kept";
  const schema = file("kept.yaml", "properties: {limits: {properties: {requests: {type: integer}}}}\n");
  await output("set", web, "limits", "{requests: many}");
  expect(await config("schema", web, schema)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("limits.requests: must be integer"),
  });
  expect((await config("schema", web)).stderr).toBe(`quorate: ${web} has no schema\n`);
  await output("set", web, "limits", "{requests: 5}");
  await output("schema", web, schema);
  expect(JSON.parse(await output("schema", web))).toMatchObject({ properties: { limits: {} } });
  const refused = await config("set", web, "limits", "{requests: many}");
  expect(refused).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("the schema stored in the cluster rejects"),
  });
  expect(await output("get", web, "limits", "-o", "yaml")).toBe("requests: 5\n");
  await output("schema", web, "--remove");
  await output("set", web, "limits", "{requests: many}");
});

it("config rejects documents that violate a JSON Schema, and validates the stored ones", async () => {
  const schema = file(
    "schema.json",
    JSON.stringify({ properties: { limits: { properties: { requests: { type: "integer", minimum: 1 } } } } }),
  );
  const checked = ["--schema", schema];
  expect(await config("set", "/config/mail", "limits", "{requests: 0}", ...checked)).toMatchObject({
    code: 1,
    stderr: "quorate: /config/mail does not match the schema: limits.requests: must be >= 1\n",
  });
  expect((await config("get", "/config/mail")).code).toBe(1);
  await output("set", "/config/mail", "limits", "{requests: 0}");
  expect((await config("validate", "/config/mail", ...checked)).code).toBe(1);
  await output("set", "/config/mail", "limits", "{requests: 5}", ...checked);
  expect(await output("validate", "/config/mail", ...checked)).toMatch(/is valid at revision \d+: limits\n$/);

  await cli(["put", "/config/mail/limits", "{"], { endpoints: cluster.endpoints });
  expect(await config("validate", "/config/mail")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("limits"),
  });
  await output("set", "/config/mail", "limits", "{requests: 6}");
  expect(JSON.parse(await output("get", "/config/mail", "limits"))).toEqual({ requests: 6 });
});

it("config runs a command for each new version", async () => {
  await output("set", "/config/web", "port", "80");
  await using watching = new CliProcess(["config", "watch", "/config/web", "--", "cat"], cluster);
  await watching.prints(/\{"port":80\}/);
  await output("set", "/config/web", "host", "a");
  await watching.prints(/\{"host":"a","port":80\}|\{"port":80,"host":"a"\}/);
  watching.signal("SIGINT");
  expect(await watching.end()).toMatchObject({ code: 0, stderr: "" });
});

it("config reports a document with invalid JSON, instead of showing a state that omits it", async () => {
  const path = "/config/torn";
  const put = (name: string, value: string): Promise<CliEnd> =>
    cli(["put", `${path}/${name}`, value], cluster);
  await output("set", path, "old", "1");
  await using before = new CliProcess(["config", "watch", path], cluster);
  await before.prints(/\{"old":1\}\n/);
  // A document added after the watch began, which is the usual case for a long-running watch.
  await put("new", "{");
  await using after = new CliProcess(["config", "watch", path], cluster);
  await after.complains(/new/);
  await put("new", "2");
  for (const watching of [before, after]) {
    await watching.prints(/\{"new":2,"old":1\}\n/);
    watching.signal("SIGINT");
  }
  const [long, short] = [await before.end(), await after.end()];
  expect([long, short].map(({ stdout }) => stdout.trimEnd().split("\n").length)).toEqual([2, 1]);
  expect(long.stderr).toBe(short.stderr);
  expect(long.stderr).toMatch(/^quorate: \/config\/torn: .*revision \d+: new.*\n$/);
});

it("config reports a document that is deleted directly", async () => {
  const path = "/config/thinned";
  await output("set", path, "a", "1");
  await output("set", path, "b", "2");
  await using watching = new CliProcess(["config", "watch", path], cluster);
  await watching.prints(/\{"a":1,"b":2\}\n/);
  await cli(["del", `${path}/a`], cluster);
  await watching.prints(/\{"b":2\}\n/);
});

it("edit publishes a document by the rules of its configuration", async () => {
  await output("set", "/edited", "limit", "1");
  await output("schema", "/edited", file("limit.json", '{"properties":{"limit":{"maximum":9}}}'));
  const edit = (name: string, text: string) =>
    cli(["edit", `/edited/${name}`], {
      endpoints: cluster.endpoints,
      env: { VISUAL: `cp ${file("text", text)}` },
    });
  for (const [name, text, cause] of [
    ["limit", "10", "must be <= 9"],
    ["limit", "{", "not valid JSON"],
    [".schema/json", '{"required":["other"]}', "required property"],
  ] as const) {
    const { code, stderr } = await edit(name, text);
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(cause) });
    rmSync(/your text is in (.*)\//.exec(stderr)?.[1] ?? "", { recursive: true });
  }
  const revision = revisionOf((await edit("limit", "2")).stdout);
  expect((await edit("app.yaml", "not: a document")).code).toBe(0);
  await cli(["put", "/edited/limit", "{"], cluster);
  await output("rollback", "/edited", revision);
  expect(JSON.parse(await output("get", "/edited"))).toEqual({ limit: 2 });
});

it("protects flags that providers use, and otherwise only warns", async () => {
  const flags = { dark: { state: "ENABLED", variants: { on: true }, defaultVariant: "on" } };
  const flagd = JSON.stringify({ $schema: "flags.json", flags });
  const rejected = { code: 2, stderr: expect.stringContaining("a whole flagd file") };
  expect(await config("publish", "/flagd", file("flagd.json", flagd))).toMatchObject(rejected);
  await output("set", "/flagd", "flags", flagd);
  expect((await config("set", "/flagd", "flags", flagd.replace("ENABLED", "ON"))).code).toBe(1);
  await cli(["put", "/flagd/flags", JSON.stringify(flags)], cluster);
  const warned = { code: 0, stderr: expect.stringContaining("provider would ignore") };
  expect(await config("validate", "/flagd")).toMatchObject(warned);
  await output("set", "/own", "flags", '{"flags": {}}');
  expect(await config("set", "/own", "flags", '{"flags": {"dark": true}}')).toMatchObject(warned);
  await output("set", "/own", "flags", '{"checkout": {"state": "on", "variants": ["a", "b"]}}');
});

it("a key of plain text beside the documents blocks no publication", async () => {
  const edit = (name: string, text: string) =>
    cli(["edit", `/mixed/${name}`], {
      endpoints: cluster.endpoints,
      env: { VISUAL: `cp ${file("text", text)}` },
    });
  const noted = { code: 0, stderr: expect.stringContaining("motd is not JSON") };
  await cli(["put", "/mixed/motd", "Welcome"], cluster);
  expect(await config("set", "/mixed", "limit", "1")).toMatchObject(noted);
  expect(await edit("limit", "2")).toMatchObject(noted);
  expect(await edit("motd", "Closed today")).toMatchObject(noted);
  expect((await cli(["get", "/mixed/motd"], cluster)).stdout).toBe("Closed today");
  expect((await cli(["get", "/mixed/limit"], cluster)).stdout).toBe("2\n");
  await cli(["put", "/mixed/limit", "{"], cluster);
  expect((await config("set", "/mixed", "other", "1")).code).toBe(1);
});

it("config set repairs invalid JSON that has no earlier version", async () => {
  await cli(["put", "/unversioned/a", "{"], cluster);
  await output("set", "/unversioned", "a", "1");
  expect(await output("get", "/unversioned", "a")).toBe("1\n");
});
