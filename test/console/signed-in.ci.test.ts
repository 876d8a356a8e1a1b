import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { editedText, saveEdit } from "./editing.ts";
import { openBrowser, program } from "./open-console.ts";
import { securedCluster } from "./secured-cluster.ts";
import { violations } from "./violations.ts";

const site = securedCluster();

describe.runIf(program !== undefined)("the console with authentication", () => {
  const browser = openBrowser();
  const address = (): string => `http://127.0.0.1:${site.cluster.node(0).httpPort}/`;

  async function signInByToken(token: string): Promise<Page> {
    const page = await browser.open(address());
    await enterToken(page, token);
    return page;
  }

  async function enterToken(page: Page, token: string): Promise<void> {
    await page.getByRole("button", { name: "Token" }).click();
    await page.getByLabel("Token").last().fill(token);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("link", { name: "Keys" }).waitFor();
  }

  it("a subtree's owner signs in by password, and can access only that subtree", async () => {
    const page = await browser.open(address());
    await page.getByRole("textbox", { name: "Token" }).waitFor();
    await page.getByRole("button", { name: "Password" }).click();
    await page.getByLabel("User").fill("owner");
    await page.getByRole("textbox", { name: "Password" }).fill("wrong enough");
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("alert").waitFor();
    await page.getByRole("textbox", { name: "Password" }).fill("long enough");
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("link", { name: "Keys" }).click();
    await page.getByRole("searchbox").fill("shop/ord");
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: "/shop/orders" }).waitFor();
    await page.getByRole("searchbox").fill("");
    await page.getByRole("treeitem", { name: "orders" }).click();
    await page.getByRole("button", { name: "Edit" }).click();
    await page.getByRole("textbox", { name: "/shop/orders" }).fill("2");
    await saveEdit(page);
    await eventually(async () => (await site.root.get("/shop/orders"))?.text() === "2", "the change");
    expect((await site.root.get("/shop/orders"))?.user).toBe("owner");
    expect(await page.getByRole("treeitem", { name: "bank" }).count()).toBe(0);
    await page.goto(`${address()}#/keys/bank/vault`);
    await page.getByText("no permission").first().waitFor();
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByRole("heading", { name: "Sign in to Quorate" }).waitFor();
    await page.reload();
    await page.getByRole("textbox", { name: "Password" }).waitFor();
  });

  it("the console loads and saves changes for a user limited to one request per second", async () => {
    await site.root.auth.setUser("slow", ["shop"], { requestsPerSecondMax: 1 });
    await site.root.put("/shop/slowly", "1");
    const page = await signInByToken((await site.root.auth.createToken("slow")).secret);
    await page.getByText("Leader: n1").waitFor();
    await page.goto(`${address()}#/keys/shop/slowly`);
    await page.getByRole("button", { name: "Edit" }).click();
    await page.getByRole("textbox", { name: "/shop/slowly" }).fill("2");
    await saveEdit(page);
    await eventually(async () => (await site.root.get("/shop/slowly"))?.text() === "2", "the change");
    expect(await page.getByText("try again in").count()).toBe(0);
    await site.root.delete("/shop/slowly");
  });

  it("a limited user searches what they may list, sees their quota, and cannot rename keys out of it", async () => {
    await site.root.auth.setRole("lists", { rules: [{ rights: ["list"], path: "/bank", recursive: true }] });
    await site.root.auth.setUser("lister", ["lists", "shop"]);
    await site.root.put("/shop/limited/a", "1");
    for (const path of ["/shop/limited", "/hidden"]) await site.root.quota.set(path, { keysMax: 1 });
    const page = await signInByToken((await site.root.auth.createToken("lister")).secret);
    await page.goto(`${address()}#/keys/shop/limited`);
    await page.getByRole("searchbox").fill("bank");
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: "/bank/vault" }).waitFor();
    await page.getByRole("button", { name: "Sizes" }).click();
    await page.getByText("1 of 1").waitFor();
    const quotas = await page.request.post(`${address()}console/api/quotas`, {
      headers: { "x-quorate-console": "1" },
      data: {},
    });
    expect((await quotas.json()).quotas.map(({ path }) => path)).toEqual(["/shop/limited"]);
    await page.getByRole("button", { name: "Rename…" }).click();
    await page.getByLabel("New path").fill("/shop/free");
    await page.getByRole("button", { name: "Rename", exact: true }).click();
    await page.getByText("The keys would lose their quota").waitFor();
    expect((await site.root.delete("/shop/limited", { recursive: true })).deleted).toBe(1);
  });

  it("links a user to the single key that their rule grants, without making denied requests", async () => {
    await site.root.auth.setRole("vault", {
      rules: [{ rights: ["read"], path: "/bank/vault", recursive: false }],
    });
    await site.root.auth.setUser("guard", ["vault"]);
    const page = await signInByToken((await site.root.auth.createToken("guard")).secret);
    await page.getByText("n1").first().waitFor();
    await page.getByRole("link", { name: "Keys" }).click();
    const link = page.getByRole("link", { name: "/bank/vault" });
    await link.waitFor();
    expect(readFileSync(site.auditLog, "utf8")).not.toContain('"user":"guard"');
    await link.click();
    await page.getByText("gold").waitFor();
    expect(await page.getByText("no permission").count()).toBe(0);
  });

  it("a read-only user sees no editing controls for keys, and other changes are denied with a reason", async () => {
    const page = await signInByToken((await site.root.auth.createToken("reader")).secret);
    await page.goto(`${address()}#/keys/bank/vault`);
    await page.getByText("gold").waitFor();
    for (const name of ["Edit", "Delete…"]) expect(await page.getByRole("button", { name }).count()).toBe(0);
    await page.getByRole("button", { name: "New key" }).click();
    await page.getByLabel("Path").fill("/bank/new");
    await page.getByRole("button", { name: "Create" }).click();
    await page.getByText("reader has no permission to write").waitFor();
    await page.getByRole("button", { name: "Cancel" }).click();
    await page.getByRole("searchbox").fill("ult");
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: "/bank/vault" }).waitFor();
  });

  it("hides the token from scripts, and keeps unsaved edits when it becomes invalid", async () => {
    const { secret, id } = await site.root.auth.createToken("owner");
    const page = await signInByToken(secret);
    await page.goto(`${address()}#/keys/shop/orders`);
    await page.getByRole("button", { name: "Edit" }).click();
    await page.getByRole("textbox", { name: "/shop/orders" }).fill("half a sentence");
    const kept = await page.evaluate<string>(
      "JSON.stringify([{ ...localStorage }, { ...sessionStorage }, document.cookie])",
    );
    expect(kept + page.url()).not.toContain(secret);
    expect(site.cluster.log(0)).not.toContain(secret);
    await site.root.auth.deleteToken(id);
    await page.getByRole("heading", { name: "Sign in to Quorate" }).waitFor();
    await enterToken(page, (await site.root.auth.createToken("owner")).secret);
    expect(await editedText(page)).toBe("half a sentence");
  });

  it("shows other users' locks and services only where the user has read permission", async () => {
    await using _orders = await site.root.lock("/shop/locks/orders", { value: "the nightly report" });
    await using _vault = await site.root.lock("/bank/locks/vault", { value: "the guard" });
    await site.root.register("/shop/services/web", "10.0.0.7:80");
    const { secret } = await site.root.auth.createToken("owner");
    const page = await signInByToken(secret);
    await page.goto(`${address()}#/coordination/locks`);
    await page.getByText("the nightly report").waitFor();
    expect(await page.getByText("the guard").count()).toBe(0);
    await page.getByText(`(PID ${process.pid})`).waitFor();
    expect(await page.locator(".lock button").allTextContents()).toEqual(["Force release…"]);
    await page.goto(`${address()}#/coordination/services`);
    await page.getByText("10.0.0.7:80").waitFor();
  });

  it("does not present data that the user may not read as empty", async () => {
    const mail = site.root.queue("/shop/mail");
    for (const text of ["taken", "put back", "new"]) await mail.send(text);
    const taken = await mail.receive();
    await (await mail.receive()).retry({ delayMs: 0 });
    const page = await signInByToken((await site.root.auth.createToken("owner")).secret);
    await page.getByText("returned only public information").waitFor();
    expect(await page.getByText("No problems found").count()).toBe(0);
    await page.goto(`${address()}#/coordination/queues`);
    await page.getByRole("link", { name: "/shop/mail" }).waitFor();
    expect(await page.getByRole("cell").allTextContents()).toEqual(["/shop/mail", "2", "1", "0", "0"]);
    await page.goto(`${address()}#/coordination/sessions`);
    await page.getByText("You have no sessions or leases. Only administrators").waitFor();
    await page.goto(`${address()}#/coordination/configurations`);
    await page
      .getByText("No configurations are published in the keys that you have permission to read.")
      .waitFor();
    await taken.done();
  });

  it("the console passes accessibility checks for every kind of signed-in user", async () => {
    const owner = (await site.root.auth.createToken("owner")).secret;
    for (const width of [1280, 390]) {
      for (const token of [site.rootToken, owner]) {
        const page = await browser.open(address(), { viewport: { width, height: 800 } });
        expect(await violations(page), "the page to sign in").toEqual([]);
        await enterToken(page, token);
        const parts = ["users", "roles", "tokens", "can", "audit", "certificates"];
        for (const place of [
          "cluster",
          "keys",
          "coordination/sessions",
          ...parts.map((part) => `security/${part}`),
        ]) {
          await page.goto(`${address()}#/${place}`);
          await page.getByRole("heading", { level: 1 }).first().waitFor();
          await page.getByText(/^(?:Loading|Connecting)/).waitFor({ state: "detached" });
          expect(await violations(page), `${place} at ${width}`).toEqual([]);
        }
      }
    }
  });

  it("an administrator can create users, check their permissions, and view the audit log", async () => {
    const page = await signInByToken(site.rootToken);
    await page.goto(`${address()}#/security/users`);
    await page.getByRole("button", { name: "New user…" }).click();
    await page.getByLabel("Name").fill("eva");
    await page.getByLabel("shop").check();
    await page.getByRole("button", { name: "Create" }).click();
    await page.getByRole("listitem").filter({ hasText: "eva" }).waitFor();
    await page.getByRole("button", { name: "New user…" }).click();
    await page.getByLabel("Name").fill("owner");
    await page.getByRole("button", { name: "Create" }).click();
    await page.getByText("owner already exists").waitFor();
    await page.getByRole("button", { name: "Cancel" }).click();
    await page.goto(`${address()}#/security/can`);
    await page.getByLabel("User").fill("eva");
    await page.getByRole("combobox").selectOption("write");
    await page.getByLabel("Path").fill("/shop/orders");
    await page.getByRole("button", { name: "Check" }).click();
    await page.getByText("eva may write /shop/orders").waitFor();
    await page.goto(`${address()}#/security/audit`);
    await page.getByLabel("User").fill("owner");
    await page.getByRole("cell", { name: "/shop/orders" }).first().waitFor();
  });

  it("changes roles and passwords, and deletes users and tokens", async () => {
    await site.root.auth.setUser("temporary", []);
    const { secret } = await site.root.auth.createToken("temporary", { note: "of a guest" });
    const page = await signInByToken(site.rootToken);
    const dialog = page.getByRole("dialog");
    const line = (text: string) => page.locator(".lines > li", { hasText: text });
    await page.goto(`${address()}#/security/roles`);
    await page.getByRole("button", { name: "New role…" }).click();
    await dialog.getByLabel("Name").fill("guests");
    await dialog.getByRole("button", { name: "Add rule" }).click();
    await dialog.getByLabel("Path").fill("/shop");
    await dialog.getByRole("button", { name: "Save" }).click();
    await line("guests").getByText("read on /shop and below").waitFor();
    await page.goto(`${address()}#/security/users`);
    await line("temporary").getByRole("button", { name: "Roles…" }).click();
    await dialog.getByLabel("guests").check();
    await dialog.getByRole("button", { name: "Save" }).click();
    await dialog.waitFor({ state: "detached" });
    await using guest = await site.cluster.connect({ token: secret, session: false });
    await eventually(async () => (await guest.get("/shop/orders")) !== undefined, "the right");
    await line("temporary").getByRole("button", { name: "Password…" }).click();
    await dialog.getByLabel("New password").fill("long enough too");
    await dialog.getByRole("button", { name: "Set" }).click();
    await dialog.waitFor({ state: "detached" });
    await site.root.auth.login("temporary", "long enough too");
    await page.goto(`${address()}#/security/tokens`);
    await line("of a guest").getByRole("button", { name: "Revoke…" }).click();
    await dialog.getByRole("button", { name: "Revoke" }).click();
    await line("of a guest").waitFor({ state: "detached" });
    await expect(guest.get("/shop/orders")).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
    await page.goto(`${address()}#/security/users`);
    await line("temporary").getByRole("button", { name: "Delete…" }).click();
    await dialog.getByRole("button", { name: "Delete" }).click();
    await line("temporary").waitFor({ state: "detached" });
    await page.goto(`${address()}#/security/roles`);
    await line("guests").getByRole("button", { name: "Delete…" }).click();
    await dialog.getByRole("button", { name: "Delete" }).click();
    await line("guests").waitFor({ state: "detached" });
  });

  it("creates only one token on repeated clicks, and displays it only once", async () => {
    const page = await signInByToken(site.rootToken);
    await page.goto(`${address()}#/security/tokens`);
    await page.getByRole("button", { name: "New token…" }).click();
    await page.getByLabel("User").fill("reader");
    await page.getByLabel("Description").fill("dashboard");
    await page.getByRole("button", { name: "Create" }).dblclick();
    const secret = (await page.getByRole("dialog").locator("code").textContent()) ?? "";
    await using reader = await site.cluster.connect({ token: secret, session: false });
    expect((await reader.get("/shop/orders"))?.text()).toBeDefined();
    await page.getByRole("button", { name: "Done" }).click();
    await page.getByRole("listitem").filter({ hasText: "dashboard" }).waitFor();
    const notes = (await site.root.auth.listTokens()).map(({ note }) => note);
    expect(notes.filter((note) => note === "dashboard")).toHaveLength(1);
  });
});
