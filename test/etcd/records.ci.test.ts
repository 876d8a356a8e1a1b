import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-records-"));
const file = join(folder, "audit.log");
let cluster: LocalCluster;
let root: Quorate;
let rootToken: string;
let etcd: EtcdClient;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, etcd: true, flags: ["--audit-log", file] });
  await using anybody = await cluster.connect();
  ({ token: rootToken } = await anybody.auth.enable());
  root = await cluster.connect({ token: rootToken, requestTimeoutMs: 60_000 });
  etcd = new EtcdClient(cluster.etcdEndpoint(0));
});

afterAll(async () => {
  etcd?.close();
  await root?.close();
  await cluster?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

async function post(path: string, body: object, token: string): Promise<{ status: number; text: string }> {
  const request = { method: "POST", headers: { authorization: token }, body: JSON.stringify(body) };
  const response = await fetch(`http://${cluster.etcdEndpoint(0)}/v3${path}`, request);
  return { status: response.status, text: await response.text() };
}

function askConsole(name: string, body: object, cookie = ""): Promise<Response> {
  return fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/console/api/${name}`, {
    method: "POST",
    headers: { "content-type": "application/json", "x-quorate-console": "1", cookie },
    body: JSON.stringify(body),
  });
}

/** Signs in to the console with a token, and returns the cookie. */
async function signedIn(token: string): Promise<string> {
  return (await askConsole("sign-in", { token })).headers.get("set-cookie")?.split(";")[0] ?? "";
}

let marks = 0;

/**
 * The audit records written while `act` runs, reduced to method name, subjects, outcome and any of `fields`.
 */
async function recordsOf(act: () => Promise<unknown>, fields: readonly string[] = []): Promise<string[]> {
  const [from, to] = [`/mark/${marks++}`, `/mark/${marks++}`];
  await root.put(from, "");
  await act();
  await root.put(to, "");
  await eventually(() => readFileSync(file, "utf8").includes(`"${to}"`), "the audit log");
  const lines = readFileSync(file, "utf8").split("\n");
  const [first = 0, last] = [from, to].map((mark) => lines.findIndex((line) => line.includes(`"${mark}"`)));
  return lines.slice(first + 1, last).map((line) => {
    const { call, subjects, outcome } = JSON.parse(line);
    const others = Object.entries(JSON.parse(line)).filter(([name]) => fields.includes(name));
    return [call.split("/").at(-1), ...subjects, outcome, ...others.map((pair) => pair.join("="))].join(" ");
  });
}

const failing = (call: Promise<unknown>): Promise<void> => expect(call).rejects.toThrow();

describe("the audit log, for clients of etcd", () => {
  it("the audit log records who takes an etcd snapshot", async () => {
    expect(await recordsOf(() => post("/maintenance/snapshot", {}, rootToken))).toEqual(["Snapshot ok"]);
  });

  it("the audit log records etcd failures with native error codes", async () => {
    const wrong = { name: "root", password: "not this one" };
    const put = { request: { case: "requestPut", value: { key: Buffer.from("/a") } } } as const;
    const records = await recordsOf(async () => {
      await failing(etcd.call("authenticate", wrong));
      await post("/auth/authenticate", wrong, "");
      await failing(
        etcd.withToken(rootToken).call("txn", { success: Array.from({ length: 129 }, () => put) }),
      );
      await post("/cluster/member/remove", { ID: "255" }, rootToken);
    });
    expect(records).toEqual([
      ...["Authenticate root UNAUTHENTICATED", "Authenticate root UNAUTHENTICATED"],
      ...["txn TOO_LARGE", "MemberRemove ff MEMBERSHIP_REFUSED"],
    ]);
  });

  it("the audit log records grants and revocations that are rejected before reaching the operations layer", async () => {
    const client = etcd.withToken(rootToken);
    const records = await recordsOf(async () => {
      await failing(client.call("leaseGrant", { TTL: 2n ** 40n }));
      await failing(client.call("leaseRevoke", { ID: 0n }));
    });
    expect(records).toEqual(["grant INVALID_ARGUMENT", "revoke LEASE_NOT_FOUND"]);
  });

  it("a request with an oversized key is counted and audited once, without the key", async () => {
    const client = etcd.withToken(rootToken);
    const key = Buffer.alloc(2_500_000, "k");
    const deletes = async (): Promise<number> => {
      const text = await (await fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/metrics`)).text();
      return Number(/^quorate_operations_total\{.*"delete".*\} (\d+)$/m.exec(text)?.[1] ?? 0);
    };
    const before = await deletes();
    const records = await recordsOf(async () => {
      await failing(client.call("put", { key }));
      await failing(client.call("deleteRange", { key }));
      await failing(client.call("lock", { name: key }));
      await failing(client.call("roleGrantPermission", { name: "a", perm: { key } }));
      await post("/kv/deleterange", { key: key.toString("base64") }, rootToken);
    });
    expect(records).toEqual(
      ["put", "delete", "txn", "RoleGrantPermission a", "delete"].map((call) => `${call} TOO_LARGE`),
    );
    expect((await deletes()) - before).toBe(2);
  });

  it("the audit log names a new lease, and omits an administrator's reads", async () => {
    let id = 0n;
    const records = await recordsOf(async () => {
      const client = etcd.withToken(rootToken);
      await client.call("userList", {});
      await client.call("roleList", {});
      await client.call("userGet", { name: "root" });
      ({ ID: id } = await client.call("leaseGrant", { TTL: 600n }));
    });
    expect(records).toEqual([`grant lease ${id} ok`]);
  });
});

describe("the audit log, by every protocol", () => {
  it("the audit log records the extent of a delete, and whether a transaction's compares held", async () => {
    for (const path of ["/t/d/1", "/t/d/2", "/t/d1", "/t/e"]) await root.put(path, "");
    const client = etcd.withToken(rootToken);
    const [key, rangeEnd] = [Buffer.from("/t/d"), Buffer.from("/t/f")];
    const records = await recordsOf(async () => {
      await root.delete("/t/d");
      await root.delete("/t/d", { recursive: true });
      await client.call("deleteRange", { key, rangeEnd });
      await client.call("txn", {
        compare: [{ key, targetUnion: { case: "version", value: 7n } }],
        success: [{ request: { case: "requestPut", value: { key } } }],
      });
    }, ["recursive", "end", "deleted", "succeeded"]);
    expect(records).toEqual([
      "delete /t/d ok deleted=0",
      "delete /t/d ok recursive=true deleted=2",
      "delete /t/d ok end=/t/f deleted=2",
      "txn /t/d ok succeeded=false",
    ]);
  });

  it("doctor reports lost audit records until the log is writable again", async () => {
    const isTold = async (): Promise<boolean> => {
      await root.put("/unrecorded", "");
      const { stdout } = await cli(["doctor"], {
        endpoints: cluster.endpoints,
        env: { QUORATE_TOKEN: rootToken },
      });
      return stdout.includes("its audit log cannot be written");
    };
    // Wait until all pending records are written.
    await recordsOf(async () => undefined);
    rmSync(file);
    mkdirSync(file);
    await eventually(isTold, "the doctor to tell of the audit log");
    rmSync(file, { recursive: true });
    await eventually(async () => !(await isTold()), "the audit log to go on");
  });

  it("the audit log records a new administrator only if the change succeeded", async () => {
    const cookie = await signedIn(rootToken);
    const records = await recordsOf(async () => {
      await root.auth.setRole("chief", { administrator: true });
      await root.auth.setUser("carl", ["chief"]);
      await askConsole("Auth/setUser", { user: { name: "carl" }, ifModRevision: "0" }, cookie);
    }, ["roles", "administrator"]);
    expect(records).toEqual([
      "SetRole chief ok administrator=true",
      "SetUser carl ok roles=chief",
      "SetUser carl COMPARE_FAILED",
    ]);
  });

  it("requests that the console rejects are audited by name, and counted in metrics", async () => {
    await root.auth.setUser("plain", []);
    const cookie = await signedIn((await root.auth.createToken("plain")).secret);
    const counted = async (): Promise<number[]> => {
      const text = await (await fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/metrics`)).text();
      return [...text.matchAll(/^quorate_calls_refused_total\{.*\} (\d+)$/gm)].map(([, count]) =>
        Number(count),
      );
    };
    const before = await counted();
    const records = await recordsOf(async () => {
      await askConsole("audit", {}, cookie);
      await askConsole("KV/put", { path: "/x" });
    });
    expect(records).toEqual(["audit PERMISSION_DENIED", "put UNAUTHENTICATED"]);
    expect((await counted()).map((count, at) => count - (before[at] ?? 0))).toEqual([1, 1]);
  });
});

it("uses the first token when a client sends two, as Python's etcd3 does", async () => {
  const put = { key: Buffer.from("/twice") };
  await etcd.withToken(rootToken, rootToken).call("put", put);
  expect((await root.get("/twice"))?.user).toBe("root");
  await expect(etcd.withToken("wrong", rootToken).call("put", put)).rejects.toThrow("invalid auth token");
});

it("member and user queries count against a user's rate limit, over gRPC and JSON", async () => {
  await root.auth.setUser("slow", [], { requestsPerSecondMax: 1 });
  const { secret } = await root.auth.createToken("slow");
  const many = Array.from({ length: 20 });
  for (const path of ["/cluster/member/list", "/auth/user/get"]) {
    const answers = await Promise.all(many.map(() => post(path, { name: "slow" }, secret)));
    expect(answers.map(({ status }) => status)).toContain(429);
  }
  const asked = many.map(() => etcd.withToken(secret).call("userGet", { name: "slow" }));
  await expect(Promise.all(asked)).rejects.toThrow("too many requests");
});

it("only one of several concurrent adds of the same user or role succeeds", async () => {
  const client = etcd.withToken(rootToken);
  const many = Array.from({ length: 4 });
  const users = many.map(() => client.call("userAdd", { name: "twin", options: { noPassword: true } }));
  const roles = many.map(() => client.call("roleAdd", { name: "twin" }));
  const told = await Promise.all(
    [...users, ...roles].map((call) =>
      call.then(
        () => "made",
        (error: Error) => /\w+ name already exists/.exec(error.message)?.[0],
      ),
    ),
  );
  expect(told.sort()).toEqual([
    ...["made", "made"],
    ...Array(3).fill("role name already exists"),
    ...Array(3).fill("user name already exists"),
  ]);
});

it("the console measures sizes even when that takes more calls than the user's rate limit", async () => {
  await root.auth.setRole("reader", {
    rules: [{ rights: ["read", "list"], path: "/sized", recursive: true }],
  });
  await root.auth.setUser("limited", ["reader"], { requestsPerSecondMax: 2 });
  const { secret: token } = await root.auth.createToken("limited");
  await root.put("/sized/a", "1");
  const cookie = await signedIn(token);
  const sizes = await askConsole("sizes", { path: "/sized" }, cookie);
  expect(await sizes.json()).toMatchObject({ keys: 1, parts: [{ path: "/sized/a", keys: 1 }] });
});

it("a quota error names its path, and login throttling has a different error than a wrong password", async () => {
  await root.put("/small/a", "");
  await root.quota.set("/small", { keysMax: 1 });
  const put = etcd.withToken(rootToken).call("put", { key: Buffer.from("/small/b") });
  await expect(put).rejects.toThrow(/RESOURCE_EXHAUSTED: .*\/small/);
  const guess = (password: string) => etcd.call("authenticate", { name: "nobody", password });
  for (let tried = 0; tried < 10; tried += 1)
    await expect(guess(`guess ${tried}`)).rejects.toThrow("invalid user ID");
  await expect(guess("one more")).rejects.toThrow("too many wrong passwords: try again in");
});

it("the list permission reveals a subtree's key names through both APIs", async () => {
  for (const path of ["/names", "/names/a"]) await root.put(path, "secret");
  await root.auth.setRole("names", { rules: [{ rights: ["list"], path: "/names", recursive: true }] });
  await root.auth.setUser("lister", ["names"]);
  const { secret } = await root.auth.createToken("lister");
  const range = { key: Buffer.from("/names/"), rangeEnd: Buffer.from("/names0"), keysOnly: true };
  expect((await etcd.withToken(secret).call("range", range)).count).toBe(1n);
  const quorate = (...args: string[]) => cli([...args, "--token", secret], { endpoints: cluster.endpoints });
  expect(await quorate("ls", "-r", "/names")).toMatchObject({ code: 0, stdout: "/names\n/names/a\n" });
  expect(await quorate("tree", "/names")).toMatchObject({ code: 0, stdout: "/names\n└── a\n" });
  expect((await quorate("tree", "/names", "--values")).stderr).toContain("no permission to read");
  await using lister = await cluster.connect({ token: secret, session: false });
  expect((await lister.get("/names", { keysOnly: true }))?.text()).toBe("");
});
