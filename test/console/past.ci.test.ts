import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { timeAfterAllChanges } from "../cluster/time-after-changes.ts";
import { eventually } from "../eventually.ts";
import { notice } from "./editing.ts";
import { openConsole, program } from "./open-console.ts";
import { violations } from "./violations.ts";

describe.runIf(program !== undefined)("history in the console", () => {
  const site = openConsole(1);
  const open = (path: string): Promise<Page> => site.browser.open(`${site.address()}#/keys${path}`);
  const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
  const fill = (directory: string, keys: number, value: string) =>
    Promise.all(Array.from({ length: keys }, (_, at) => site.quorate.put(`${directory}/${at}`, value)));
  const chooseFile = async (page: Page, records: readonly object[]): Promise<void> => {
    const buffer = Buffer.from(records.map((record) => JSON.stringify(record)).join("\n"));
    await button(page, "Import keys…").click();
    await page.getByLabel("File exported").setInputFiles({ name: "a.jsonl", mimeType: "text/plain", buffer });
  };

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
    await page.locator(".change").nth(3).waitFor();
    await page.getByLabel("Since").fill(since);
    await page.keyboard.press("Enter");
    await page.locator(".change").nth(3).waitFor({ state: "detached" });
    await page.getByText("updated /apps/db").click();
    for (const line of ["− before", "+ after"]) await page.getByText(line).waitFor();
    expect(await page.locator(".change").allTextContents()).toEqual([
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
    await notice(page, `Restored /travel/db to its value of revision ${revision}.`);
    await page.getByText("You are viewing").waitFor({ state: "detached" });
    expect((await site.quorate.get("/travel/db"))?.text()).toBe("good");

    await page.goBack();
    await page.getByText("You are viewing").waitFor();
    await site.quorate.put("/travel/db", "bad again");
    await page.getByRole("link", { name: "travel", exact: true }).click();
    await page
      .getByRole("article", { name: "/travel", exact: true })
      .getByRole("button", { name: "Restore…" })
      .click();
    await page.getByRole("button", { name: "Restore 1 key" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect((await site.quorate.get("/travel/db"))?.text()).toBe("good");
    await page.getByText("You are viewing").waitFor({ state: "detached" });
    await page.goBack();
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
    await page.getByText(/Left alone.*\/shop\/mail\/messages.*\/shop\/ids\./).waitFor();
    await page.getByRole("button", { name: "Restore 1 key" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect((await quorate.get("/shop/blocked"))?.ttlMs).toBeGreaterThan(3_000_000);
    expect(await nextId()).toBe(21);
    expect((await quorate.stat("/shop/mail")).keys).toBe(0);
  });

  it("restores the latest deletion, not the largest", async () => {
    await Promise.all([fill("/shop2/old", 400, "junk"), fill("/shop2/cfg", 200, "v1")]);
    await site.quorate.delete("/shop2/old", { recursive: true });
    await fill("/shop2/cfg", 300, "v2");
    const { revision } = await site.quorate.delete("/shop2", { recursive: true });
    const page = await open("/shop2");
    await page
      .getByText(`300 keys below this path were deleted at revision ${revision.toLocaleString("en-US")} (`)
      .waitFor();
    await page.getByText("The largest removed 400 keys").waitFor();
    await page.getByRole("region", { name: "Changes" }).waitFor();
    await button(page, "Restore keys…").click();
    await button(page, "Restore 300 keys").click();
    await notice(page, "Restored 300 keys.");
    const entries = await Array.fromAsync(site.quorate.walk("/shop2"));
    expect(entries.map((entry) => entry.text())).toEqual(Array(300).fill("v2"));
  });

  it("restores keys that were deleted one by one, with their TTLs", async () => {
    await fill("/script", 28, "x");
    for (const at of [28, 29]) await site.quorate.put(`/script/${at}`, "x", { ttlMs: 3_600_000 });
    for (let at = 0; at < 30; at += 1) await site.quorate.delete(`/script/${at}`);
    const page = await open("/script");
    await page.getByText("30 keys below this path were deleted at revisions").waitFor();
    await button(page, "Restore keys…").click();
    await button(page, "Restore 30 keys").click();
    await notice(page, "Restored 30 keys.");
    expect((await site.quorate.get("/script/29"))?.ttlMs).toBeGreaterThan(3_000_000);
  });

  it("restores subdirectories that a script deleted one after another", async () => {
    const sizes = { a: 50, b: 40, c: 2 };
    for (const [name, keys] of Object.entries(sizes)) await fill(`/svc/${name}`, keys, "x");
    for (const name of Object.keys(sizes)) await site.quorate.delete(`/svc/${name}`, { recursive: true });
    const page = await open("/svc");
    await button(page, "Restore keys…").click();
    await button(page, "Restore 92 keys").click();
    await notice(page, "Restored 92 keys.");
  });

  it("offers no restore for a drained queue, and restores no message of a deleted one", async () => {
    const queue = site.quorate.queue("/pay");
    await queue.send("charge");
    await (await queue.receive()).done();
    const page = await open("/pay");
    await page.getByText("This key has no history").waitFor();
    expect(await page.getByRole("button", { name: /^Restore/ }).count()).toBe(0);
    for (const body of ["one", "two"]) await queue.send(body);
    await site.quorate.delete("/pay", { recursive: true });
    await button(page, "Restore keys…").click();
    await page.getByText(/quorate export \/pay --revision \d+ \| quorate import --recipes \/pay/).waitFor();
    expect(await button(page, "Restore 0 keys").isDisabled()).toBe(true);
  });

  it("leads from a deletion in Changes to its restore, and pages in both directions", async () => {
    for (let at = 0; at < 55; at += 1) await site.quorate.put("/team/busy", String(at));
    await fill("/team/gone", 2, "x");
    const page = await open("/team");
    await button(page, "Changes").click();
    await button(page, "Older changes").click();
    await page.getByText("created /team/busy").waitFor();
    await button(page, "Newer changes").click();
    await page.getByText("created /team/gone/0").waitFor();
    await site.quorate.delete("/team/gone", { recursive: true });
    await page.getByRole("link", { name: "/team/gone/1" }).waitFor();
    await page.getByRole("link", { name: "View or restore the deleted keys" }).click();
    await page.getByRole("article", { name: "/team/gone" }).getByRole("button", { name: "Restore…" }).click();
    await button(page, "Restore 2 keys").click();
    await notice(page, "Restored 2 keys.");
    expect(page.url()).toMatch(/#\/keys\/team\/gone$/);
  });

  it("Cancel stops an import, and says how many keys were written", async () => {
    const page = await open("");
    await chooseFile(
      page,
      Array.from({ length: 3_000 }, (_, at) => ({ key: `/many/${at}`, value: "x" })),
    );
    await button(page, "Import 3,000 keys").waitFor();
    const cancelled = Promise.withResolvers<void>();
    let batches = 0;
    await page.route("**/api/KV/txn", async (route) => {
      batches += 1;
      if (batches > 3) await cancelled.promise;
      await route.continue();
    });
    await button(page, "Import 3,000 keys").click();
    await page.getByText("180 keys written…").waitFor();
    await button(page, "Cancel").click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    cancelled.resolve();
    await notice(page, "Import cancelled: 240 of 3,000 keys written.");
    expect((await site.quorate.stat("/many")).keys).toBe(240);
  });

  it("an import keeps a key's TTL, and resumes after a key changed under it", async () => {
    await site.quorate.put("/ti/flag", "on", { ttlMs: 3_600_000 });
    const { lease } = await site.quorate.get("/ti/flag");
    const page = await open("");
    await chooseFile(
      page,
      ["/ti/flag", "/ti/other"].map((key) => ({ key, value: "off" })),
    );
    expect(await page.getByLabel("Keep the current TTL or lease of /ti/flag").isChecked()).toBe(true);
    await site.quorate.put("/ti/other", "off");
    await button(page, "Import 2 keys").click();
    await page.getByText("Import stopped with 0 of 2 keys written").waitFor();
    await button(page, "Import 1 key").click();
    await notice(page, "Imported 1 key.");
    const entry = await site.quorate.get("/ti/flag");
    expect([entry?.text(), entry?.lease]).toEqual(["off", lease]);
  });

  it("the as-of field accepts a time that the console printed, and its error ends with navigation", async () => {
    const { revision } = await site.quorate.put("/printed", "x");
    const page = await open("/printed");
    await button(page, "History").click();
    const field = page.getByLabel("As of revision or time");
    await field.fill(await page.locator(".history ol .hint").innerText());
    await field.press("Enter");
    await page.waitForURL(new RegExp(`revision=${revision}$`));
    await field.fill("teatime");
    await field.press("Enter");
    await page.getByText("is not a time").waitFor();
    await page.getByRole("link", { name: "Return to the present" }).click();
    await page.getByText("is not a time").waitFor({ state: "detached" });
  });

  it("History reaches every version, and follows the viewed revision", async () => {
    const puts = await Promise.all(
      Array.from({ length: 260 }, (_, at) => site.quorate.put("/often", `v${at + 1}`)),
    );
    const page = await open("/often");
    await button(page, "History").click();
    await button(page, "Older versions").click();
    await page.getByRole("button", { name: /version 1\b/ }).waitFor();
    await button(page, "Newer versions").click();
    await page.getByRole("button", { name: /version 260/ }).waitFor();
    await page.goto(`${site.address()}#/keys/often?revision=${puts[5].revision}`);
    await page.getByRole("button", { name: /version 6\b/, pressed: true }).waitFor();
    await page.getByText("+ v6").waitFor();
  });

  it("History says that older versions were compacted", async () => {
    await using cluster = await LocalCluster.start({ nodes: 1, flags: ["--history-revisions-kept", "100"] });
    await using quorate = await cluster.connect();
    for (const value of ["one", "two"]) await quorate.put("/aged", value);
    await Promise.all(Array.from({ length: 300 }, () => quorate.put("/other", "x")));
    await eventually(async () => (await quorate.status()).compactedRevision > 2, "the compaction");
    const page = await site.browser.open(`http://127.0.0.1:${cluster.node(0).httpPort}/#/keys/aged`);
    await button(page, "History").click();
    await page.getByText("Older versions have been compacted.").waitFor();
    await page.getByRole("button", { name: /version 2/ }).waitFor();
  });
});
