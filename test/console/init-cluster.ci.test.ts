import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { InitCluster } from "../cluster/init-cluster.ts";
import { eventually } from "../eventually.ts";
import { openBrowser, program } from "./open-console.ts";
import { prefixProxy } from "./prefix-proxy.ts";

const PASSWORD = "long enough";

describe.runIf(program !== undefined)("the console of a cluster from init, with TLS", () => {
  const browser = openBrowser();
  const stack = new AsyncDisposableStack();
  let cluster: InitCluster;
  let root: Quorate;
  const address = (name) => `https://${cluster.address(name, "http")}/`;
  const open = (url) => browser.open(url, { ignoreHTTPSErrors: true });
  const grant = (path) =>
    root.auth.setRole("team", {
      rules: [{ rights: ["read", "watch", "write", "delete"], path, recursive: true }],
    });

  beforeAll(async () => {
    cluster = stack.use(await InitCluster.write(3));
    for (const name of cluster.names) cluster.start(name, name === "n2" ? ["--console", "read-only"] : []);
    await cluster.ready();
    root = stack.use(await cluster.connect());
    await grant("/team/a");
    await root.auth.setUser("ann", ["team"]);
    await root.auth.setPassword("ann", PASSWORD);
    await root.put("/team/a/key", "its value");
  }, 120_000);
  afterAll(() => stack.disposeAsync());

  async function signIn(page, token?) {
    await page.getByRole("button", { name: token === undefined ? "Password" : "Token" }).click();
    if (token === undefined) await page.getByLabel("User").fill("ann");
    await page.locator("input[type=password]").fill(token ?? PASSWORD);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("button", { name: "Sign out" }).waitFor();
    return page;
  }

  async function signOut(page) {
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByRole("heading", { name: "Sign in to Quorate" }).waitFor();
  }

  it("ends a password sign-in on all nodes, also from a read-only console, and no other sign-in", async () => {
    const page = await signIn(await open(`${address("n2")}#/keys/team/a/key`));
    await page.getByText("its value").waitFor();
    expect(await page.getByRole("button", { name: /^(?:Edit|Delete|New key)/ }).count()).toBe(0);
    const other = await signIn(await open(address("n1")));
    const [cookie] = await page.context().cookies();
    expect(cookie.secure).toBe(true);
    const withCopy = (name) =>
      cluster.anonymous(
        "get",
        "/team/a/key",
        "--token",
        decodeURIComponent(cookie.value),
        "--endpoints",
        cluster.address(name, "client"),
      );
    expect((await withCopy("n1")).code).toBe(0);
    await signOut(page);
    for (const name of cluster.names) expect((await withCopy(name)).stderr).toContain("invalid token");
    await other.goto(`${address("n1")}#/keys/team/a/key`);
    await other.getByText("its value").waitFor();
  });

  it("works below a path prefix behind a proxy, and says that a token outlives the sign-out", async () => {
    using proxy = await prefixProxy(address("n1"), readFileSync(cluster.path("admin", "ca.crt")));
    const page = await open(`${proxy.address}/#/keys/team/a/key`);
    await page.locator("input[type=password]").fill("   ");
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByText("a token contains only").waitFor();
    await signIn(page, (await root.auth.createToken("ann")).secret);
    await page.getByText("its value").waitFor();
    await signOut(page);
    await page.getByText("The token itself works until").waitFor();
    expect(await page.context().cookies()).toEqual([]);
  });

  it("has a working form when access ends while a dialog is open, and then returns to the dialog", async () => {
    const { secret, id } = await root.auth.createToken("ann");
    const page = await signIn(await open(`${address("n1")}#/keys`), secret);
    await page.getByRole("button", { name: "New key" }).click();
    await page.getByLabel("Path").fill("/team/a/half");
    await root.auth.deleteToken(id);
    await page.getByRole("heading", { name: "Sign in to Quorate" }).waitFor();
    await signIn(page);
    expect(await page.getByRole("dialog").getByLabel("Path").inputValue()).toBe("/team/a/half");
  });

  it("filters by a path above the user's subtree, and follows a change of the role without a denied request", async () => {
    await using _a = await root.lock("/team/a/lock");
    await using _b = await root.lock("/team/b/lock");
    const page = await signIn(await open(`${address("n1")}#/coordination/locks`));
    const locks = async () => (await page.locator(".lock h2").allTextContents()).join();
    await page.getByRole("searchbox").fill("/team");
    await eventually(async () => (await locks()) === "/team/a/lock", "the lock of the first role");
    await grant("/team/b");
    await eventually(async () => (await locks()) === "/team/b/lock", "the lock of the second role");
    expect(await page.getByRole("alert").count()).toBe(0);
    await page.getByRole("link", { name: "Security" }).click();
    await page.getByText("Subtrees that you can list: /team/b").waitFor();
  });

  it("asks who the user is when another tab signs in as someone else, and keeps what was typed", async () => {
    const page = await signIn(await open(`${address("n1")}#/keys`));
    await page.getByRole("button", { name: "New key" }).click();
    await page.getByLabel("Path").fill("/team/half");
    const [cookie] = await page.context().cookies();
    await page.context().addCookies([{ ...cookie, value: (await root.auth.createToken("root")).secret }]);
    await page.getByRole("heading", { name: "Sign in to Quorate" }).waitFor();
    await signIn(page);
    expect(await page.getByRole("dialog").getByLabel("Path").inputValue()).toBe("/team/half");
  });

  it("needs a number of days for a new token", async () => {
    const page = await signIn(
      await open(`${address("n1")}#/security/tokens`),
      (await root.auth.createToken("root")).secret,
    );
    await page.getByRole("button", { name: "New token…" }).click();
    await page.getByLabel("Expires after days").fill("");
    expect(await page.locator("input[name=days]:invalid").count()).toBe(1);
  });

  it("says that signing out failed when the node is down, and stays signed in", async () => {
    const page = await signIn(await open(address("n3")));
    await cluster.stop("n3");
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByRole("dialog", { name: "You are still signed in" }).getByText("not responding").waitFor();
    expect(await page.getByRole("heading", { name: "Sign in to Quorate" }).count()).toBe(0);
  });
});
