import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { type Quorate, Unauthenticated } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

const secret = "correct horse battery";
/** Logins are CPU-intensive, and the test machine may be busy. */
const longTimeout = { requestTimeoutMs: 30_000, connectTimeoutMs: 30_000 } as const;
const single = { ...longTimeout, session: false, followLeader: false } as const;

/** Creates the user "anna" with all permissions and a password, and returns an administrator's client. */
async function withAnna(cluster: LocalCluster): Promise<Quorate> {
  await using anybody = await cluster.connect(single);
  const root = await cluster.connect({ ...longTimeout, token: (await anybody.auth.enable()).token });
  await root.auth.setUser("anna", ["administrator"]);
  await root.auth.setPassword("anna", secret);
  return root;
}

function bytesIn(dir: string): Buffer[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name)));
}

it("a password works on every node until it is changed, and is never stored in plaintext", async () => {
  await using cluster = await LocalCluster.start({ flags: ["--audit-log", "-", "--log-level", "trace"] });
  await using root = await withAnna(cluster);
  let current = secret;
  await using anna = await cluster.connect({ ...longTimeout, user: "anna", password: () => current });
  expect(await anna.auth.whoAmI()).toMatchObject({ user: "anna", administrator: true });
  await anna.put("/held", "", { lease: "session" });
  const { revision } = await anna.put("/x", "1");
  await using watch = anna.watch("/x", { fromRevision: revision });
  await watch.next();

  // A token issued by one node is valid on all nodes.
  const { token, expiresAt } = await anna.auth.login("anna", secret, { ttlMs: 60_000 });
  expect(expiresAt?.getTime()).toBeGreaterThan(Date.now());
  for (const node of [0, 1, 2]) {
    await using client = await cluster.connectTo(node, { ...single, token });
    expect((await client.get("/x"))?.text()).toBe("1");
  }

  current = "another one";
  await root.auth.setPassword("anna", current);
  for (const node of [0, 1, 2]) {
    await using late = await cluster.connectTo(node, { ...single, token });
    // A node checks tokens against its own state. A linearizable read waits until it has applied the change.
    await late.get("/x").catch(() => undefined);
    await expect(late.get("/x")).rejects.toThrow("invalid token");
  }
  await expect(cluster.connect({ ...longTimeout, user: "anna", password: secret })).rejects.toThrow(
    Unauthenticated,
  );
  // A client with the new password keeps its session and watches.
  await eventually(async () => {
    await anna.put("/x", "2").catch(() => undefined);
    return (await anna.get("/x").catch(() => undefined))?.text() === "2";
  }, "the new password to be taken");
  expect((await watch.next()).value?.entry?.text()).toBe("2");
  expect(await anna.get("/held")).toBeDefined();

  await root.auth.setPassword("anna", undefined);
  await expect(anna.auth.login("anna", current)).rejects.toThrow(Unauthenticated);
  await cluster.waitForAgreement();
  for (const node of [0, 1, 2]) await cluster.shutDown(node);
  const files = bytesIn(cluster.dir);
  // Confirm that the search works: the files do contain the password's hash record.
  expect(files.some((bytes) => bytes.includes('"parallelization":3'))).toBe(true);
  for (const bytes of files) {
    for (const never of [secret, current, token]) expect(bytes.includes(never)).toBe(false);
  }
});

it("logins are throttled after ten failures", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using root = await withAnna(cluster);
  for (let tries = 0; tries < 10; tries += 1) {
    await expect(root.auth.login("anna", `guess ${tries}`)).rejects.toThrow("wrong user or password");
  }
  await expect(root.auth.login("anna", secret)).rejects.toThrow(
    /too many wrong passwords: try again in \d+ s/,
  );
  // Other users are not locked out.
  await root.auth.setUser("bert", []);
  await root.auth.setPassword("bert", secret);
  await using bert = await cluster.connect({ ...longTimeout, user: "bert", password: secret });
  expect(await bert.auth.whoAmI()).toMatchObject({ user: "bert" });
});

it("any password connects while authentication is off, and the correct one keeps working once it is on", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect({ ...longTimeout, user: "anna", password: secret });
  await client.put("/x", "1");
  expect(await client.auth.login("anna", "any")).toEqual({ token: "", expiresAt: undefined });
  await client.auth.setRole("all", { rules: [{ rights: ["read", "write"], path: "/", recursive: true }] });
  await client.auth.setUser("anna", ["all"]);
  await client.auth.setPassword("anna", secret);
  await client.auth.enable();
  await eventually(
    async () => (await client.put("/x", "2").catch(() => undefined)) !== undefined,
    "the client to log in",
  );
  expect(await client.auth.whoAmI()).toMatchObject({ user: "anna", administrator: false });
});
