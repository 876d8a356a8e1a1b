import * as v from "valibot";
import { beforeAll, describe, expect, it } from "vitest";
import { openConsole, program } from "./open-console.ts";
import { fillWithSample } from "./sample.ts";
import { violations } from "./violations.ts";

/** An XSS payload: it runs a script if the page renders it as HTML. */
const markup = '<img src=x onerror="document.title=1">';

/** Partition work that runs until it is aborted. */
const untilAborted = (signal: AbortSignal): Promise<unknown> =>
  new Promise((resolve) => signal.addEventListener("abort", resolve));

describe.runIf(program !== undefined)("the console's page", () => {
  const site = openConsole(3);

  const places = [
    ["cluster", "n1"],
    ["keys", "config"],
    ["keys/config/orders/database", "readOnly"],
    ["coordination/locks", "/locks/report"],
    ["coordination/sessions", "Remaining TTL"],
    ["coordination/services", "10.0.0.7:8080"],
    ["coordination/configurations", "newSearch"],
    ["coordination/work", "worker-a"],
    ["coordination/queues", "/queues/mail"],
    ["security/users", "Authentication is off"],
    ["security/can", "Permission"],
    ["security/audit", "--audit-log"],
    ["security/certificates", "No node uses TLS"],
  ] as const;

  beforeAll(async () => {
    await fillWithSample(site.quorate);
    await site.quorate.partitions("/work/orders", 8, untilAborted, { id: "worker-a" });
  });

  it.each(["light", "dark"] as const)(
    "the console passes accessibility checks in %s colors and on a phone",
    async (colorScheme) => {
      await using _lock = await site.quorate.lock("/locks/report", { value: markup });
      for (const width of [1280, 390]) {
        const page = await site.browser.open(site.address(), {
          colorScheme,
          viewport: { width, height: 800 },
        });
        for (const [place, text] of places) {
          await page.goto(`${site.address()}#/${place}`);
          await page.getByText(text).first().waitFor({ state: "attached" });
          expect(await violations(page), `${place} at ${width}`).toEqual([]);
          const spare = await page.evaluate<number>("document.documentElement.scrollWidth - innerWidth");
          expect(spare, `${place} fits ${width} pixels`).toBeLessThanOrEqual(0);
        }
      }
    },
  );

  it("the console's dialogs pass accessibility checks", async () => {
    const page = await site.browser.open(site.address(), { viewport: { width: 390, height: 800 } });
    const dialogs = {
      cluster: ["Add member…", "Transfer leadership…", "Remove…"],
      "keys/config/orders/database": ["Delete…"],
      "coordination/sessions": ["Revoke…"],
      "security/users": ["New user…"],
      "security/roles": ["New role…"],
      "security/tokens": ["New token…"],
    };
    for (const [place, names] of Object.entries(dialogs)) {
      await page.goto(`${site.address()}#/${place}`);
      for (const name of names) {
        await page.getByRole("button", { name }).first().click();
        await page.getByRole("dialog").waitFor();
        expect(await violations(page), `${place}: ${name}`).toEqual([]);
        await page.keyboard.press("Escape");
        await page.getByRole("dialog").waitFor({ state: "detached" });
      }
    }
  });

  it("user-supplied data is always rendered as text, never as HTML", async () => {
    const path = `/markup/${markup.replaceAll("/", "")}`;
    await site.quorate.put(path, markup);
    await using _lock = await site.quorate.lock(`${path}/lock`, { value: markup });
    await site.quorate.auth.setRole("reader", { rules: [{ rights: ["read"], path, recursive: true }] });
    await site.quorate.register("/markup/service", "h:1", { metadata: { about: markup } });
    const config = await site.quorate.config("/markup/config", { a: v.any() });
    await config.publish({ a: 1 }, { note: markup });
    const id = markup.replaceAll("/", "");
    await using _worker = await site.quorate.partitions("/markup/work", 1, untilAborted, { id });
    const page = await site.browser.open(site.address());
    const encoded = path.split("/").map(encodeURIComponent).join("/");
    const parts = ["locks", "sessions", "services", "work"].map((part) => `coordination/${part}`);
    for (const place of [`keys${encoded}`, ...parts, "security/roles"]) {
      await page.goto(`${site.address()}#/${place}`);
      await page.getByText("onerror").first().waitFor({ state: "attached" });
      expect(await page.locator('img[src="x"]').count()).toBe(0);
    }
    await page.goto(`${site.address()}#/coordination/configurations`);
    const card = page.locator(".card", { hasText: "/markup/config" });
    await card.getByText("Versions", { exact: true }).click();
    await card.getByText("onerror").waitFor();
    expect(await page.locator('img[src="x"]').count()).toBe(0);
    await page.goto(`${site.address()}#/keys`);
    await page.getByRole("searchbox").fill("onerror");
    await page.keyboard.press("Enter");
    await page
      .getByRole("link", { name: markup.slice(0, 10) })
      .first()
      .waitFor();
    expect(await page.locator('img[src="x"]').count()).toBe(0);
    expect(await page.title()).toContain("Quorate");
  });

  it("the console follows URL changes made immediately after loading", async () => {
    const page = await site.browser.open(site.address());
    await page.addInitScript(`new MutationObserver((_, drawn) => {
      if (document.querySelector("main") === null) return;
      drawn.disconnect();
      location.hash = "#/security";
    }).observe(document, { childList: true, subtree: true })`);
    await page.reload();
    await page.getByRole("heading", { name: "Security" }).waitFor();
  });
});
