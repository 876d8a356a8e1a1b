import { expect, it } from "vitest";
import { parseExportedKeys } from "./exported-keys.ts";

/**
 * Parses an export into strings of keys and values, with markers for leased keys and for keys with Consul
 * flags.
 */
async function keysIn(text: string): Promise<string[]> {
  async function* lines(): AsyncGenerator<string> {
    yield* text.split("\n");
  }
  const found: string[] = [];
  for await (const { exported, hasFlags: flagged } of parseExportedKeys(lines())) {
    const { key, value, leased } = exported;
    found.push(`${key}=${Buffer.from(value)}${leased ? "*" : ""}${flagged ? " (flags)" : ""}`);
  }
  return found;
}

it("reads what Consul exports: keys without a slash, values in base64, flags and folders", async () => {
  const exported = `[
\t{
\t\t"key": "app/",
\t\t"flags": 0,
\t\t"value": ""
\t},
\t{
\t\t"key": "app/db",
\t\t"flags": 0,
\t\t"value": "cG9zdGdyZXM6Ly9kYg=="
\t},
\t{
\t\t"key": "app/mode",
\t\t"flags": 42,
\t\t"value": "YmxhdQ=="
\t}
]
`;
  const keys = ["/app/db=postgres://db", "/app/mode=blau (flags)"];
  expect(await keysIn(exported)).toEqual(keys);
  expect(await keysIn(JSON.stringify(JSON.parse(exported)))).toEqual(keys);
  const http = [
    { LockIndex: 0, Key: "app/db", Flags: 0, Value: "cG9zdGdyZXM6Ly9kYg==", CreateIndex: 5, ModifyIndex: 5 },
    { LockIndex: 0, Key: "app/none", Flags: 0, Value: null, CreateIndex: 5, ModifyIndex: 5 },
  ];
  expect(await keysIn(JSON.stringify(http))).toEqual(["/app/db=postgres://db", "/app/none="]);
});

it("reads etcdctl's JSON output: compact, pretty-printed or one key per line", async () => {
  const kvs = [
    { key: "L2FwcC9kYg==", create_revision: 2, mod_revision: 2, version: 1, value: "eA==" },
    { key: "YXBwL2VtcHR5", create_revision: 3, mod_revision: 3, version: 1 },
    { key: "L2FwcC9sZWFzZWQ=", create_revision: 4, mod_revision: 4, version: 1, value: "eQ==", lease: 7 },
  ];
  const header = {
    cluster_id: 148416390,
    member_id: 102766577,
    revision: 4,
    raft_term: 2,
  };
  const keys = ["/app/db=x", "etcd:app/empty=", "/app/leased=y*"];
  const printed = { header, kvs, count: 3 };
  expect(await keysIn(JSON.stringify(printed))).toEqual(keys);
  expect(await keysIn(JSON.stringify(printed, undefined, 2))).toEqual(keys);
  expect(await keysIn(kvs.map((each) => JSON.stringify(each, undefined, 2)).join("\n"))).toEqual(keys);
  expect(await keysIn(kvs.map((each) => JSON.stringify(each)).join("\n"))).toEqual(keys);
  expect(await keysIn(JSON.stringify({ header }))).toEqual([]);
  const broken = { ...kvs[0], key: "L2Fw!" };
  await expect(keysIn(`\n${JSON.stringify(broken)}`)).rejects.toThrow(
    /line 2 has the key "L2Fw!", which is no/,
  );
});

it("rejects characters in YAML that only look like spaces", async () => {
  await expect(keysIn("key: /a\nvalue:\u00a0text\nlease: 0\n")).rejects.toThrow(
    /neither JSON Lines nor YAML: .* line 2/,
  );
});

it("distinguishes the end of a top-level JSON object from that of a list element", async () => {
  const record = (key: string): string => `{\n"key": "${key}",\n"value": "}"\n}`;
  expect(await keysIn(`[\n${record("/a")}\n,\n${record("/b")}\n]`)).toEqual(["/a=}", "/b=}"]);
  expect(await keysIn(`${record("/a")}\n${record("/b")}\n---\nkey: /c\nvalue: "1"`)).toEqual([
    ...["/a=}", "/b=}", "/c=1"],
  ]);
});

it("maps distinct Consul keys to distinct keys", async () => {
  const keys = ["app", "/app", "app/", "a//b"].map((key) => ({ key, flags: 0, value: "eA==" }));
  expect(await keysIn(JSON.stringify(keys))).toEqual([
    ...["/app=x", "etcd://app=x", "etcd:/app/=x", "etcd:/a//b=x"],
  ]);
});

it("rejects comments and CR-only line endings in an export", async () => {
  const line = '{"key":"/a","value":"1"}';
  await expect(keysIn(`// exported\n${line}`)).rejects.toThrow("line 1");
  await expect(keysIn(`${line}\r${line}`)).rejects.toThrow("line 1");
});

it("a lease of 0 means no lease, also in quotes", async () => {
  const lines = [0, "0", "7"].map((lease) => JSON.stringify({ key: "/a", value: "v", lease }));
  expect(await keysIn(lines.join("\n"))).toEqual(["/a=v", "/a=v", "/a=v*"]);
});

it("names the way to split a document that is too large", async () => {
  const text = `{\n"kvs": [\n${`"${"x".repeat(1_000_000)}",\n`.repeat(20)}`;
  await expect(keysIn(text)).rejects.toThrow("jq -c '.kvs[]'");
});
