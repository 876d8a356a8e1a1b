import { once } from "node:events";
import { createServer, request } from "node:http";
import { describe, expect, it } from "vitest";
import { openConsole, program } from "./open-console.js";

describe.runIf(program !== undefined)("the console at another address", () => {
  const site = openConsole(1);

  it("the console works below a URL path prefix, even without a trailing slash", async () => {
    await site.quorate.put("/proxied", "through the proxy");
    const proxy = createServer((incoming, response) => {
      const [, rest] = /^\/quorate\/?(.*)$/.exec(incoming.url ?? "") ?? [];
      if (rest === undefined) return void response.writeHead(404).end();
      const { method, headers } = incoming;
      const outgoing = request(`${site.address()}${rest}`, { method, headers, agent: false }, (upstream) =>
        upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers)),
      );
      incoming.pipe(outgoing.on("error", () => response.destroy()));
    }).listen(0, "127.0.0.1");
    await once(proxy, "listening");
    try {
      const page = await site.browser.open("about:blank");
      const address = `http://127.0.0.1:${Object(proxy.address()).port}/quorate`;
      await page.goto(`${address}#/keys/proxied`, { waitUntil: "commit" });
      await page.getByText("through the proxy").waitFor();
      expect(page.url()).toBe(`${address}/#/keys/proxied`);
    } finally {
      proxy.close().closeAllConnections();
    }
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
