import { describe, expect, it } from "vitest";
import { openConsole, program } from "./open-console.ts";

describe.runIf(program !== undefined)("the security page with a concurrent administrator", () => {
  const site = openConsole(1);

  it("saving a role does not restore a concurrently revoked permission without confirmation", async () => {
    const { auth } = site.quorate;
    await auth.setRole("shop", { rules: [{ rights: ["read", "write"], path: "/shop", recursive: true }] });
    const page = await site.browser.open(`${site.address()}#/security/roles`);
    await page.getByRole("button", { name: "Edit…" }).click();
    await auth.setRole("shop", { rules: [{ rights: ["read"], path: "/shop", recursive: true }] });
    await page.getByLabel("Path").fill("/store/");
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByRole("alert").getByText("changed shop to: read on /shop and below.").waitFor();
    expect(await auth.listRoles()).toMatchObject([{ rules: [{ rights: ["read"], path: "/shop" }] }]);
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(await auth.listRoles()).toMatchObject([{ rules: [{ path: "/store", recursive: true }] }]);
  });

  it("the security page does not recreate a concurrently deleted user, and shows concurrently created ones", async () => {
    const { auth } = site.quorate;
    await auth.setUser("gone", []);
    const page = await site.browser.open(`${site.address()}#/security/users`);
    await page.getByRole("button", { name: "Roles…" }).click();
    await auth.deleteUser("gone");
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByRole("alert").getByText("another user deleted gone").waitFor();
    expect(await auth.listUsers()).toEqual([]);
    await page.keyboard.press("Escape");
    await auth.setUser("newcomer", []);
    await page.getByText("newcomer").waitFor();
  });
});
