import { hostname } from "node:os";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { timeAfterAllChanges } from "../cluster/time-after-changes.ts";
import { cli } from "./cli-run.ts";

let cluster: LocalCluster;
let quorate: Quorate;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  quorate = await cluster.connect({ applicationName: "billing" });
});

afterAll(async () => {
  await quorate.close();
  await cluster[Symbol.asyncDispose]();
});

const run = (...args: string[]) => cli(args, { endpoints: cluster.endpoints });
const output = async (...args: string[]): Promise<string> => {
  const { code, stdout, stderr } = await run(...args);
  expect([code, stderr]).toEqual([0, ""]);
  return stdout;
};
const ownProcess = `billing on ${hostname()} (PID ${process.pid})`;

it("lists keys without a leading slash, and limits the depth of a tree", async () => {
  for (const key of ["/app/db/pool", "/app/name", "etcd:#first", "etcd:traefik/rule"])
    await quorate.put(key, "1");
  expect(await output("ls")).toBe("app/\netcd:#first\netcd:traefik/rule\n");
  expect(await output("ls", "/")).toBe("app/\n");
  expect(await output("ls", "-r")).toBe("/app/db/pool\n/app/name\netcd:#first\netcd:traefik/rule\n");
  expect(await output("tree", "--depth", "2")).toBe(
    "/\n├── app\n│   ├── db/\n│   └── name\n├── etcd:#first\n└── etcd:traefik/rule\n",
  );
});

it("accepts a trailing slash for a directory, but not for a key", async () => {
  await quorate.put("/slash/a", "1");
  for (const command of [
    ["ls"],
    ["tree"],
    ["stat"],
    ["export"],
    ["get", "--recursive"],
    ["history", "-r", "--to", "1000", "-o", "json"],
  ]) {
    expect(await output(...command, "/slash/")).toBe(await output(...command, "/slash"));
  }
  await output("cp", "/slash/", "/copy/");
  expect((await run("del", "/copy/")).stderr).toContain("slash");
  expect(await output("del", "-r", "/copy/")).toMatch(/^deleted 1 key/);
});

it("puts a key with a TTL, and leaves no lease if the put fails", async () => {
  const { lease } = JSON.parse(await output("put", "/expiring", "x", "--ttl", "15m", "-o", "json"));
  expect((await quorate.get("/expiring"))?.lease).toBe(lease);
  expect(await quorate.leaseStatus(lease)).toMatchObject({ ttlMs: 900_000, session: false });
  expect((await run("put", "/expiring", "y", "--ttl", "16m", "--if-mod-revision", "0")).code).not.toBe(0);
  expect(await output("lease", "ls")).not.toContain("16m");
  expect((await run("put", "/expiring", "y", "--ttl", "1m", "--lease", "1")).code).toBe(2);
});

it("puts a key with a TTL of a year, also in a transaction", async () => {
  await output("put", "/year/put", "x", "--ttl", "366d");
  await output("txn", "--then", "put --ttl 366d /year/txn two words");
  for (const key of ["/year/put", "/year/txn"]) {
    const { lease } = await quorate.get(key);
    expect(await quorate.leaseStatus(lease)).toMatchObject({ ttlMs: 366 * 86_400_000 });
  }
  expect((await quorate.get("/year/txn")).text()).toBe("two words");
  expect((await run("put", "/year/put", "x", "--ttl", "367d")).stderr).toContain("366d");
});

it("lists all locks and sessions with their client processes", async () => {
  await using anonymous = await cluster.connect({ sendClientInfo: false });
  await quorate.lock("/locks/a", { value: "first" });
  await anonymous.readLock("/locks/deep/b");
  const time = expect.stringMatching(/^\d{4}-.*Z$/);
  expect(JSON.parse(await output("who", "-o", "json")).contenders).toEqual([
    {
      queuedAt: time,
      acquiredAt: time,
      key: "/locks/a",
      state: "holds",
      name: "first",
      token: expect.any(Number),
      client: { application: "billing", host: hostname(), pid: process.pid },
    },
    {
      key: "/locks/deep/b",
      state: "holds",
      name: "",
      token: expect.any(Number),
      queuedAt: time,
      acquiredAt: time,
    },
  ]);
  expect(await output("who", "/locks/a")).toContain(ownProcess);
  expect(await output("who", "-r", "/locks/", "--filter", "BILLING")).not.toContain("/locks/deep/b");
  expect((await output("lease", "ls", "--filter", "billing")).split("\n")).toEqual([
    expect.stringContaining("CLIENT"),
    expect.stringContaining(ownProcess),
    "",
  ]);
});

it("lists all services, with the reason why an instance is unhealthy", async () => {
  await quorate.register("/apis/shop", "node:80", {
    id: "a",
    check: () => Promise.reject(new Error("no database")),
  });
  await quorate.put("/services/legacy/1", "python:80");
  expect(JSON.parse(await output("service", "ls", "-o", "json")).instances).toMatchObject([
    {
      service: "/apis/shop",
      status: "unhealthy",
      reason: "the check failed",
      client: { application: "billing" },
    },
    { service: "/services/legacy", address: "python:80", status: "up" },
  ]);
  expect(await output("service", "ls", "--filter", "unhealthy")).toMatch(
    /^SERVICE.*\n\/apis\/shop .* the check failed\n$/,
  );
});

it("prints the changes of a subtree since a time", async () => {
  await quorate.put("/apps/db", "before");
  await quorate.put("/apps/old", "x");
  const since = await timeAfterAllChanges(quorate);
  const { revision } = await quorate.put("/apps/db", "after");
  await quorate.delete("/apps/old");
  await quorate.put("/apps-other", "x");
  await timeAfterAllChanges(quorate);
  const lines = (await output("history", "/apps", "-r", "--since", since)).trimEnd().split("\n");
  const time = expect.stringMatching(/^\d{4}-.*Z$/);
  expect(lines.map((line) => line.split("\t"))).toEqual([
    [String(revision), time, "put", "/apps/db", "-", "after"],
    [String(revision + 1), time, "delete", "/apps/old", "-"],
  ]);
  expect(await output("history", "/apps/db", "--since", since, "--diff")).toContain("\n-before\n+after\n");
  expect(await output("history", "/", "-r", "--since", since)).toContain("/apps-other");
  expect((await run("history", "/apps", "-r", "--since", "2001-01-01")).stdout).toContain("before");
  expect((await run("history", "/apps", "--since", "teatime")).code).toBe(2);
});

it("explains an empty result when the argument is a directory or an etcd-style prefix", async () => {
  await quorate.put("/hinted/a", "1");
  expect(await run("del", "/hinted")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("add --recursive"),
  });
  for (const command of ["get", "del"]) {
    expect((await run(command, "etcd:/hinted/", "--prefix")).stderr).toContain(
      "with this prefix, use /hinted\n",
    );
  }
  expect((await run("get", "/hinted/a", "--json")).stderr).toContain("use --output json");
  expect((await run("doctor", "127.0.0.1:7400")).stderr).toContain("pass --endpoints 127.0.0.1:7400");
});

it("suggests --recursive when a directory itself has no lock holder or history", async () => {
  await using _lock = await quorate.lock("/parent/lock");
  for (const command of [["who"], ["history"], ["history", "--since", "1h"]]) {
    expect(await run(...command, "/parent/")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("add --recursive"),
    });
  }
});

describe("find", () => {
  beforeAll(async () => {
    // Write more than a page of keys that sort before the matches.
    await Promise.all(Array.from({ length: 1_200 }, (_, n) => quorate.put(`/find/all/${n}`, "")));
    await quorate.put("/find/eu/.db", "Postgres://münchen");
    await quorate.put("/find/us/db", "postgres://ohio");
    await quorate.put("/find/us/logo", Uint8Array.of(0xff, 0x6f, 0x68, 0));
    await quorate.put("etcd:findable", "");
  });

  it.each([
    ["/find --name *db", "/find/eu/.db /find/us/db"],
    ["/find --name us/*", "/find/us/db /find/us/logo"],
    ["/find --name /find/*/DB -i", "/find/us/db"],
    ["/find --contains oh", "/find/us/db /find/us/logo"],
    ["/find --contains MÜNCHEN -i", "/find/eu/.db"],
    ["/find --name *db --contains postgres --limit 1", "/find/us/db"],
    ["--name finda*", "etcd:findable"],
  ])("`find %s` prints %s", async (args, keys) => {
    expect(await output("find", ...args.split(" "))).toBe(`${keys.replaceAll(" ", "\n")}\n`);
  });

  it("find exits 1 if no key matches", async () => {
    expect(await run("find", "/find", "--name", "x")).toMatchObject({ code: 1, stdout: "" });
  });

  it.each([
    ["us", "us/**"],
    ["us/", "us/**"],
    ["/find/*", "/find/*/**"],
  ])("find explains that %s matches only directories", async (name, below) => {
    expect((await run("find", "/find", "--name", name)).stderr).toContain(`use --name '${below}'`);
    expect(await output("find", "/find", "--name", below)).toContain("/find/us/db\n");
  });

  it("watch warns that * is literal", async () => {
    await quorate.put("/starred/*", "");
    expect(await run("watch", "/starred/*", "--initial", "--count", "1")).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("* is not a wildcard"),
    });
  });

  it.each(["ls", "get", "tree", "del", "find", "stat", "export", "history"])(
    "%s suggests find for a path with *",
    async (command) => {
      expect((await run(command, "/find/*/db")).stderr).toContain("`quorate find /find --name '/find/*/db'`");
    },
  );

  it("find appends value sizes after the existing columns, as ls does", async () => {
    expect(await output("find", "/find", "--name", "db", "--values", "--size")).toBe(
      "/find/us/db\tpostgres://ohio\t15\n",
    );
    expect(await output("ls", "/find/us", "--size")).toBe("db\t15\nlogo\t4\n");
    expect(await output("ls", "/find/us", "--size", "--long")).toMatch(/LEASE +SIZE\ndb .* 15\n/);
    const { nodes } = JSON.parse(await output("find", "/find/eu", "--size", "-o", "json"));
    expect(nodes).toMatchObject([{ key: "/find/eu/.db", size: 19 }]);
  });
});
