import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { compare, op, PermissionDenied, type Quorate, SpaceExceeded, Unauthenticated } from "#sdk";
import { eventually, withGrowingTimeout } from "../eventually.ts";
import { allowWarnings } from "../warnings.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Options for a client that makes no background requests. */
const single = { session: false, followLeader: false } as const;

/** Creates a user with all permissions on a subtree, and returns a client connected as that user. */
async function connectAs(cluster: LocalCluster, root: Quorate, name: string, path: string): Promise<Quorate> {
  const rights = ["read", "watch", "write", "delete"] as const;
  await root.auth.setRole(name, { rules: [{ rights, path, recursive: true }] });
  await root.auth.setUser(name, [name]);
  const { secret } = await root.auth.createToken(name);
  return await cluster.connect({ token: secret });
}

it("permissions apply on every node, including to locks and watches, until they are revoked", async () => {
  allowWarnings("QUORATE_SESSION_EXPIRED");
  await using cluster = await LocalCluster.start();
  await using anybody = await cluster.connect();
  await anybody.put("/shop/orders", "1");
  expect(await anybody.auth.whoAmI()).toMatchObject({ enabled: false, user: "", administrator: true });
  const { user, token } = await anybody.auth.enable();
  expect(user).toBe("root");
  await withGrowingTimeout((timeoutMs) =>
    expect(anybody.get("/shop/orders", { timeoutMs })).rejects.toThrow(/credentials|requires authentication/),
  );
  await using root = await cluster.connect({ token });
  await using shop = await connectAs(cluster, root, "shop", "/shop");
  await using bank = await connectAs(cluster, root, "bank", "/bank");

  expect((await shop.get("/shop/orders"))?.text()).toBe("1");
  await expect(bank.get("/shop/orders")).rejects.toThrow(PermissionDenied);
  await expect(bank.list("/", { recursive: true })).rejects.toThrow(
    "bank has no permission to read / and everything below it",
  );
  const lock = await shop.lock("/shop/lock");
  await shop.put("/shop/orders", "2", { fence: lock });
  await lock.release();

  // The state hash depends on all values, so a user who knew all but one could brute-force it.
  const visibleHash = async (client: Quorate): Promise<string> =>
    (await client.status(cluster.endpoints[0] ?? "")).stateHash;
  expect(await Promise.all([anybody, shop, root].map(visibleHash))).toEqual([
    "",
    "",
    expect.stringMatching(/^\w{16}$/),
  ]);

  // Another user cannot resume a session, even with its ID.
  const lease = await shop.lease(60_000);
  await expect(bank.put("/bank/x", "", { lease })).rejects.toThrow(PermissionDenied);
  await expect(bank.keepLeaseAlive(lease.id)).rejects.toThrow("does not belong to bank");

  const { revision } = await root.put("/shop/orders", "3");
  const watch = shop.watch("/shop", { recursive: true, fromRevision: revision });
  expect((await watch.next()).value).toMatchObject({ revision });
  const ended = expect(watch.next()).rejects.toThrow(PermissionDenied);
  await root.auth.setRole("shop", { rules: [{ rights: ["write"], path: "/shop", recursive: true }] });
  await ended;
  await shop.put("/shop/orders", "4");
  await expect(shop.get("/shop/orders")).rejects.toThrow(PermissionDenied);

  const [held] = (await root.auth.listTokens()).filter((each) => each.user === "shop");
  expect(await root.auth.deleteToken(held?.id ?? "")).toBe(true);
  // Poll, because the client may already have opened its next session.
  await eventually(async () => shop.state === "suspended", "the end of the stream");
  // A call with a revoked token fails only at its deadline. The last read shows that no attempt was applied.
  await withGrowingTimeout((timeoutMs) =>
    expect(shop.put("/shop/orders", "5", { timeoutMs })).rejects.toThrow(Unauthenticated),
  );
  await expect(cluster.connect({ token: "quorate_00" })).rejects.toThrow(Unauthenticated);

  await expect(root.auth.deleteUser("root")).rejects.toThrow("no administrator would be left");
  const [last] = (await root.auth.listTokens()).filter((each) => each.user === "root");
  await expect(root.auth.deleteToken(last?.id ?? "")).rejects.toThrow("create another token first");
  await root.auth.setUser("ann", ["administrator"]);
  await expect(root.auth.deleteUser("root")).rejects.toThrow("create another token first");
  await root.auth.setPassword("ann", "long enough a password");
  await root.auth.deleteUser("ann");
  await root.auth.disable();
  await using late = await cluster.connect();
  expect((await late.get("/shop/orders"))?.text()).toBe("4");
  await cluster.waitForAgreement();
});

it("each version of a key shows its author to users who may read the key", async () => {
  await using cluster = await LocalCluster.start();
  await using anybody = await cluster.connect(single);
  {
    await using writer = await cluster.connect();
    await writer.put("/shop/orders", "1");
  }
  const { token } = await anybody.auth.enable();
  await using root = await cluster.connect({ token });
  await using shop = await connectAs(cluster, root, "shop", "/shop");
  const { revision } = await shop.put("/shop/orders", "2");
  await root.txn({ then: [op.delete("/shop/orders")] });
  await shop.put("/shop/orders", "3");
  const users = ["", "shop", "root", "shop"];
  const versions: string[] = [];
  for await (const { user } of root.history("/shop/orders")) versions.push(user);
  expect(versions).toEqual(users);
  expect((await shop.get("/shop/orders"))?.user).toBe("shop");
  expect((await shop.list("/shop", { keysOnly: true })).nodes[0]?.entry?.user).toBe("");
  const watch = shop.watch("/shop", { recursive: true, fromRevision: revision, previous: true });
  const seen: unknown[] = [];
  for await (const { kind, user, previous } of watch) {
    seen.push([kind, user, previous?.user]);
    if (seen.length === 3) break;
  }
  expect(seen).toEqual([
    ["put", "shop", ""],
    ["delete", "root", "shop"],
    ["put", "shop", undefined],
  ]);
  // Restart, so that the versions are read back from disk.
  await cluster.shutDown(0);
  cluster.launch(0);
  await cluster.waitForAgreement();
});

it("a token can be rotated without interrupting its client", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect(single);
  const { token } = await anybody.auth.enable();
  await using root = await cluster.connect({ token });
  await root.auth.setUser("job", ["administrator"]);
  const old = await root.auth.createToken("job", { note: "the one before" });
  let current = old.secret;
  await using job = await cluster.connect({ token: () => current });
  await job.put("/job", "1");
  current = (await root.auth.createToken("job")).secret;
  await root.auth.deleteToken(old.id);
  await eventually(
    async () => job.state === "connected" && (await job.get("/job")) !== undefined,
    "the job's read",
  );
  await job.put("/job", "2", { lease: "session" });
  expect(await job.auth.whoAmI()).toMatchObject({ user: "job", administrator: true });
});

it("a client that already has a token keeps working when authentication is enabled", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect(single);
  await anybody.auth.setRole("jobs", { rules: [{ rights: ["write"], path: "/job" }] });
  await anybody.auth.setUser("job", ["jobs"]);
  const { secret } = await anybody.auth.createToken("job");
  await using job = await cluster.connect({ token: secret });
  await job.put("/job", "1", { lease: "session" });
  const { token } = await anybody.auth.enable();
  for (let at = 0; at < 20; at += 1) {
    await job.put("/job", "2", { lease: "session" });
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  await using root = await cluster.connect({ token });
  expect(await root.get("/job")).toMatchObject({ version: 21, lease: job.sessionId, user: "job" });
});

it("users keep their roles and tokens when authentication is disabled, and when it is re-enabled with an existing user name", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect(single);
  await anybody.auth.setRole("jobs", { rules: [{ rights: ["write"], path: "/job" }] });
  await anybody.auth.setUser("ann", ["jobs"], { requestsPerSecondMax: 5_000 });
  const { secret } = await anybody.auth.createToken("ann");
  const { token } = await anybody.auth.enable("ann");
  const ann = { user: "ann", roles: ["jobs", "administrator"], administrator: true };
  for (const each of [secret, token]) {
    await using client = await cluster.connect({ token: each });
    expect(await client.auth.whoAmI()).toMatchObject(ann);
    expect(await client.auth.listUsers()).toMatchObject([{ name: "ann", requestsPerSecondMax: 5_000 }]);
    await client.auth.disable();
    await client.auth.enable("ann");
  }
});

it("a recreated user has no access to the sessions of the deleted user with the same name", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect(single);
  await using root = await cluster.connect({ token: (await anybody.auth.enable()).token });
  const connectAsAnna = async (): Promise<Quorate> => {
    await root.auth.setUser("anna", ["administrator"]);
    return await cluster.connect({ ...single, token: (await root.auth.createToken("anna")).secret });
  };
  await using first = await connectAsAnna();
  const lease = await first.lease(600_000);
  await first.put("/x", "1", { lease });
  const isThere = async (): Promise<boolean> => (await root.get("/x")) !== undefined;
  // Updating a user does not change its identity.
  await root.auth.setUser("anna", ["administrator"], { requestsPerSecondMax: 1_000 });
  await root.auth.deleteUser("anna");
  expect(await isThere()).toBe(true);
  await using _second = await connectAsAnna();
  expect(await isThere()).toBe(false);
});

it("the audit log records changes and denials with their users, but no values or tokens", async () => {
  const dir = mkdtempSync(join(tmpdir(), "audit-"));
  try {
    const file = join(dir, "audit.log");
    await using cluster = await LocalCluster.start({ nodes: 1, flags: ["--audit-log", file] });
    await using anybody = await cluster.connect(single);
    const { token } = await anybody.auth.enable();
    await expect(anybody.get("/x")).rejects.toThrow(Unauthenticated);
    await using root = await cluster.connect({ token });
    await root.put("/x", "the value");
    await root.txn({ then: [op.put("/y", "the value"), op.get("/z")] });
    await root.get("/x");
    await root.auth.setRole("reader", { rules: [{ rights: ["read"], path: "/x" }] });
    await root.auth.setUser("reader", ["reader"]);
    const { secret } = await root.auth.createToken("reader");
    await using reader = await cluster.connect({ ...single, token: secret });
    await expect(reader.put("/x", "the value")).rejects.toThrow(PermissionDenied);
    await expect(reader.get("/y")).rejects.toThrow(PermissionDenied);
    await expect(reader.auth.listUsers()).rejects.toThrow(PermissionDenied);
    await expect(reader.history("/y").next()).rejects.toThrow(PermissionDenied);
    await expect(reader.stat("/y")).rejects.toThrow(PermissionDenied);
    await expect(reader.watch("/y").next()).rejects.toThrow(PermissionDenied);
    const compares = [compare.value("/y").equals("the value")];
    await expect(reader.txn({ compares, then: [op.get("/x")] })).rejects.toThrow(PermissionDenied);
    // Closing a session would wait for the stopped node.
    await root.close();
    await cluster.shutDown(0);

    const text = readFileSync(file, "utf8");
    const records = text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as AuditRecord);
    const told = records.map(({ user, call, subjects, outcome }) =>
      [user || "-", call.replace("/quorate.v1.", ""), ...subjects, outcome].join(" "),
    );
    expect(told).toEqual([
      "- AuthService/Enable ok",
      "- KVService/Get UNAUTHENTICATED",
      "root put /x ok",
      "root txn /y ok",
      "root AuthService/SetRole reader ok",
      "root AuthService/SetUser reader ok",
      "root AuthService/CreateToken reader ok",
      "reader put /x PERMISSION_DENIED",
      "reader get /y PERMISSION_DENIED",
      "reader AuthService/ListUsers PERMISSION_DENIED",
      "reader KVService/History /y PERMISSION_DENIED",
      "reader SpaceService/Stat /y PERMISSION_DENIED",
      "reader WatchService/Watch /y PERMISSION_DENIED",
      "reader txn /y /x PERMISSION_DENIED",
    ]);
    expect(records[2]).toMatchObject({ node: "n1", session: expect.any(Number), sequence: 1, revision: 2 });
    for (const { address, time } of records) {
      expect(address).toMatch(/^127\.0\.0\.1:\d+$/);
      expect(Date.parse(time)).toBeGreaterThan(0);
    }
    expect(text).not.toMatch(/the value|quorate_/);
  } finally {
    rmSync(dir, { recursive: true });
  }
});

interface AuditRecord {
  readonly time: string;
  readonly user: string;
  readonly address: string;
  readonly call: string;
  readonly subjects: readonly string[];
  readonly outcome: string;
}

it("a full store still requires authentication, and no HTTP endpoint echoes keys or values", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, flags: ["--space-bytes-max", "1048576"] });
  await using anybody = await cluster.connect({ session: false });
  await using root = await cluster.connect({ token: (await anybody.auth.enable()).token });
  const markup = "<script>alert(1)</script>";
  const fill = async (): Promise<void> => {
    for (let i = 0; ; i += 1) await root.put(`/${markup.replaceAll("/", "-")}/${i}`, markup.repeat(4_000));
  };
  await expect(fill()).rejects.toThrow(SpaceExceeded);
  await expect(anybody.list("/")).rejects.toThrow(Unauthenticated);
  await expect(anybody.put("/x", "")).rejects.toThrow(Unauthenticated);
  const { httpPort } = cluster.node(0);
  for (const page of ["livez", "readyz", "metrics", encodeURIComponent(markup), markup]) {
    const answer = await fetch(`http://127.0.0.1:${httpPort}/${page}`);
    expect(answer.headers.get("content-type")).toMatch(/^(application\/json|text\/plain)/);
    expect(await answer.text()).not.toContain("<script>");
  }
});
