import { describe, expect, it } from "vitest";
import { timeAfterAllChanges } from "../cluster/time-after-changes.js";
import { openConsole, program } from "./open-console.js";
import { violations } from "./violations.js";

describe.runIf(program !== undefined)("history in the console", () => {
  const site = openConsole(1);

  it("lists the changes of a subtree since a time, with their diffs", async () => {
    await site.quorate.put("/apps/db", "before");
    await site.quorate.put("/apps/old", "x");
    const since = await timeAfterAllChanges(site.quorate);
    await site.quorate.put("/apps/db", "after");
    await site.quorate.put("/apps-other", "x");
    await site.quorate.delete("/apps/old");
    await timeAfterAllChanges(site.quorate);
    const page = await site.browser.open(`${site.address()}#/keys/apps`);
    await page.getByRole("button", { name: "Changes" }).click();
    await page.locator(".changes summary").nth(3).waitFor();
    await page.getByLabel("Since").fill(since);
    await page.keyboard.press("Enter");
    await page.locator(".changes summary").nth(3).waitFor({ state: "detached" });
    await page.getByText("updated /apps/db").click();
    for (const line of ["− before", "+ after"]) await page.getByText(line).waitFor();
    expect(await page.locator(".changes summary").allTextContents()).toEqual([
      "deleted /apps/old",
      "updated /apps/db",
    ]);
    expect([await page.getByText("Time unknown").count(), await violations(page)]).toEqual([0, []]);
  });

  it("the history diff shows a change that only reformats JSON", async () => {
    await site.quorate.put("/spaced/json", '{"a":1}');
    await site.quorate.put("/spaced/json", '{ "a": 1 }');
    const page = await site.browser.open(`${site.address()}#/keys/spaced`);
    await page.getByRole("button", { name: "Changes" }).click();
    await page.getByText("updated /spaced/json").click();
    await page.locator(".changes .new").waitFor();
    expect(await page.locator(".changes .gone, .changes .new").allTextContents()).toEqual([
      '− {"a":1}\n',
      '+ { "a": 1 }\n',
    ]);
  });

  it("shows the state at a past time, keeps that time in the URL, and restores from it", async () => {
    const { revision } = await site.quorate.put("/travel/db", "good");
    const time = await timeAfterAllChanges(site.quorate);
    await site.quorate.put("/travel/db", "bad");
    const page = await site.browser.open(`${site.address()}#/keys/travel`);
    const field = page.getByLabel("As of revision or time");
    await field.fill("2001-01-01");
    await field.press("Enter");
    await page.getByText(/no record of|was empty at/).waitFor();
    await field.fill(time);
    await field.press("Enter");
    await page.getByText(`You are viewing revision ${revision}`).waitFor();
    await page.getByRole("link", { name: "db", exact: true }).click();
    expect(page.url()).toContain(`#/keys/travel/db?revision=${revision}`);
    await page.reload();
    await page.getByText("good", { exact: true }).waitFor();
    expect(await violations(page)).toEqual([]);
    await page.getByRole("button", { name: "History" }).click();
    await page.getByRole("button", { name: "Restore this version…" }).click();
    await page.getByRole("dialog").getByText("− bad").waitFor();
    await page.getByRole("button", { name: "Restore", exact: true }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect((await site.quorate.get("/travel/db"))?.text()).toBe("good");

    await site.quorate.put("/travel/db", "bad again");
    await page.getByRole("link", { name: "travel", exact: true }).click();
    await page
      .getByRole("article", { name: "/travel", exact: true })
      .getByRole("button", { name: "Restore…" })
      .click();
    await page.getByRole("button", { name: "Restore 1 key" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect((await site.quorate.get("/travel/db"))?.text()).toBe("good");
    await page.getByRole("link", { name: "Return to the present" }).click();
    await page.getByText("You are viewing").waitFor({ state: "detached" });
  });

  it("restores a subtree with its TTLs, and repeats no ID or message", async () => {
    const { quorate } = site;
    const nextId = () => quorate.ids("/shop/ids", { block: 10 }).next();
    await nextId();
    await quorate.queue("/shop/mail").send("invoice");
    const { revision } = await quorate.put("/shop/blocked", "fraud", { ttlMs: 3_600_000 });
    await nextId();
    for (const path of ["/shop/mail", "/shop/blocked"]) await quorate.delete(path, { recursive: true });
    const page = await site.browser.open(`${site.address()}#/keys/shop?revision=${revision}`);
    await page.getByRole("button", { name: "Restore…" }).click();
    await page.getByText(/Left alone.*\/shop\/ids, \/shop\/mail\/messages/).waitFor();
    await page.getByRole("button", { name: "Restore 1 key" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect((await quorate.get("/shop/blocked"))?.ttlMs).toBeGreaterThan(3_000_000);
    expect(await nextId()).toBe(21);
    expect((await quorate.stat("/shop/mail")).keys).toBe(0);
  });
});
