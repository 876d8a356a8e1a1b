import { describe, expect, it } from "vitest";
import { openConsole, program } from "./open-console.ts";
import { prefixProxy } from "./prefix-proxy.ts";

describe.runIf(program !== undefined)("the console at another address", () => {
  const site = openConsole(1);

  it("the console works below a URL path prefix, even without a trailing slash", async () => {
    await site.quorate.put("/proxied", "through the proxy");
    using proxy = await prefixProxy(site.address());
    const page = await site.browser.open("about:blank");
    await page.goto(`${proxy.address}#/keys/proxied`, { waitUntil: "commit" });
    await page.getByText("through the proxy").waitFor();
    expect(page.url()).toBe(`${proxy.address}/#/keys/proxied`);
  });

  it("copies a token without the Clipboard API, which plain HTTP lacks", async () => {
    await site.quorate.auth.setUser("ann", []);
    const page = await site.browser.open(`${site.address()}#/security/tokens`);
    await page.evaluate("delete Navigator.prototype.clipboard");
    await page.getByRole("button", { name: "New token…" }).click();
    await page.getByLabel("User").fill("ann");
    await page.getByRole("button", { name: "Create" }).click();
    await page.getByRole("button", { name: "Copy" }).click();
    await page.getByText("Copied").waitFor();
    const secret = await page.getByRole("dialog").locator("code").textContent();
    await page.getByRole("button", { name: "Done" }).click();
    await page.getByRole("button", { name: "New token…" }).click();
    await page.getByLabel("Description").press("ControlOrMeta+V");
    expect(await page.getByLabel("Description").inputValue()).toBe(secret);
  });
});
