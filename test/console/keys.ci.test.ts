import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { saveEdit } from "./editing.ts";
import { openConsole, program } from "./open-console.ts";
import { violations } from "./violations.ts";

describe.runIf(program !== undefined)("the keys page", () => {
  const site = openConsole(1);

  it("shows the first keys of an empty store as they are written", async () => {
    expect((await site.quorate.list("/")).nodes).toEqual([]);
    const page = await site.browser.open(`${site.address()}#/keys`);
    await page.getByPlaceholder("now, 0").waitFor();
    await site.quorate.put("/by-others", "x");
    await page.getByRole("treeitem", { name: "by-others" }).waitFor();
    await site.quorate.delete("/by-others");
    await page.getByRole("treeitem").waitFor({ state: "detached" });
  });

  it("opens the tree, edits, shows the history and restores, by keyboard alone", async () => {
    const path = "/by-hand/a";
    await site.quorate.put(path, "first");
    const page = await site.browser.open(`${site.address()}#/keys`);
    await page.getByRole("treeitem", { name: "by-hand" }).waitFor();
    await page.getByRole("tree").focus();
    for (const key of ["Home", "ArrowRight"]) await page.keyboard.press(key);
    await page.getByRole("treeitem", { name: "a", exact: true }).waitFor();
    for (const key of ["ArrowDown", "Enter"]) await page.keyboard.press(key);
    await page.getByRole("button", { name: "Edit" }).press("Enter");
    await page.getByRole("textbox", { name: path }).fill("second");
    await saveEdit(page);
    await page.getByRole("button", { name: "Edit" }).waitFor();
    expect((await site.quorate.get(path))?.text()).toBe("second");
    await page.getByRole("button", { name: "History" }).press("Enter");
    await page.getByRole("button", { name: /version 1/ }).press("Enter");
    await page.getByRole("button", { name: "Restore this version…" }).press("Enter");
    await page.getByRole("dialog").getByRole("button", { name: "Restore" }).press("Enter");
    await eventually(async () => (await site.quorate.get(path))?.text() === "first", "the restored value");
  });

  it("arrow keys navigate a large directory beyond the entries loaded so far", async () => {
    const names = Array.from({ length: 210 }, (_, at) => String(at).padStart(3, "0"));
    await Promise.all(names.map((name) => site.quorate.put(`/large/${name}`, "x")));
    const page = await site.browser.open(`${site.address()}#/keys/large/196`);
    await page.getByRole("treeitem", { name: "196" }).waitFor();
    await page.getByRole("tree").focus();
    for (const name of names.slice(197)) {
      await page.keyboard.press("ArrowDown");
      await page.locator(".row.active").getByText(name).waitFor();
    }
    await page.keyboard.press("Enter");
    await page.getByRole("article", { name: "/large/209" }).waitFor();
    const other = await site.browser.open(`${site.address()}#/keys/large/205`);
    const place = await other.getByRole("treeitem", { name: "205" }).boundingBox();
    expect(place?.y).toBeLessThan(800);
  });

  it("shows past revisions, and follows changes only when live updates are on", async () => {
    const { revision } = await site.quorate.put("/past/then", "as it was");
    await site.quorate.delete("/past/then");
    await site.quorate.put("/past/now", "as it is");
    const page = await site.browser.open(`${site.address()}#/keys/past/now`);
    await page.getByRole("treeitem", { name: "now" }).waitFor();
    await page.getByLabel("As of revision").fill(String(revision));
    await page.keyboard.press("Enter");
    await page.getByText("This key did not exist at that revision").waitFor();
    await page.getByRole("treeitem", { name: "then" }).click();
    await page.getByText("as it was").waitFor();
    expect(await page.getByRole("button", { name: "Edit" }).count()).toBe(0);
    await page.getByLabel("As of revision").fill("");
    await page.keyboard.press("Enter");
    await page.getByText("This key does not exist").waitFor();
    await page.getByLabel("Live").uncheck();
    await site.quorate.put("/past/later", "x");
    const other = await site.browser.open(`${site.address()}#/keys/past/now`);
    await other.getByRole("treeitem", { name: "later" }).waitFor();
    expect(await page.getByRole("treeitem", { name: "later" }).count()).toBe(0);
    await page.getByLabel("Live").check();
    await page.getByRole("treeitem", { name: "later" }).waitFor();
  });

  it("resumes a search after a transient node error", async () => {
    await site.quorate.put("/sought/needle", "x");
    const page = await site.browser.open(`${site.address()}#/keys`);
    const busy = { error: { code: "UNAVAILABLE", message: "no leader yet" } };
    await page.route("**/api/search", (route) => route.fulfill({ status: 503, json: busy }), { times: 1 });
    await page.getByRole("searchbox").fill("needle");
    await page.keyboard.press("Enter");
    await page.getByText("no leader yet").waitFor();
    await page.getByRole("button", { name: "Continue search" }).click();
    await page.getByRole("link", { name: "/sought/needle" }).waitFor();
  });

  it("previews a delete, deletes only the previewed keys, and can undo it", async () => {
    for (let at = 0; at < 30; at += 1) await site.quorate.put(`/old/${at}`, "x");
    await site.quorate.put("/older", "stays");
    const page = await site.browser.open(`${site.address()}#/keys/old`);
    await page.getByRole("button", { name: "Delete…" }).click();
    await page.getByRole("button", { name: "Delete 30 keys" }).click();
    await eventually(async () => (await site.quorate.list("/old")).nodes.length === 0, "the delete");
    expect((await site.quorate.get("/older"))?.text()).toBe("stays");
    await page.getByText("30 keys below this path were deleted at revision").waitFor();
    await page.getByRole("button", { name: "Restore keys…" }).click();
    await page.getByRole("button", { name: "Restore 30 keys" }).click();
    await page.getByRole("treeitem", { name: "old", exact: true }).waitFor();
    await eventually(async () => (await site.quorate.list("/old")).nodes.length === 30, "the keys");
  });

  it("exports a subtree, and previews the changes before importing it", async () => {
    const values = { "/moved/text": "ä\n", "/moved/empty": "", "/moved/long": "x".repeat(700_000) };
    for (const [path, value] of Object.entries(values)) await site.quorate.put(path, value);
    await site.quorate.put("/moved/bytes", Uint8Array.of(0, 255));
    for (let at = 0; at < 300; at += 1) await site.quorate.put(`/moved/many/${at}`, String(at));
    const page = await site.browser.open(`${site.address()}#/keys/moved`);
    const saved = page.waitForEvent("download");
    await page.getByRole("button", { name: "Export" }).click();
    const file = await (await saved).path();
    expect(readFileSync(file, "utf8").trim().split("\n")).toHaveLength(304);
    await site.quorate.delete("/moved/many", { recursive: true });
    await site.quorate.put("/moved/text", "changed");
    await site.quorate.put("/moved/later", "stays");
    await page.goto(`${site.address()}#/keys`);
    await page.getByRole("button", { name: "Import keys…" }).click();
    await page.getByLabel("File exported").setInputFiles(file);
    await page.getByText("300 new, 1 changed").waitFor();
    expect((await site.quorate.get("/moved/text"))?.text()).toBe("changed");
    await page.getByRole("button", { name: "Import 301 keys" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    for (const [path, value] of Object.entries(values))
      expect((await site.quorate.get(path))?.text()).toBe(value);
    expect([...((await site.quorate.get("/moved/bytes"))?.value ?? [])]).toEqual([0, 255]);
    expect((await site.quorate.get("/moved/many/299"))?.text()).toBe("299");
    expect((await site.quorate.get("/moved/later"))?.text()).toBe("stays");
  });

  it("shows space usage by subtree, and sets a quota", async () => {
    await site.quorate.put("/room/large/a", "x".repeat(9_000));
    await site.quorate.put("/room/small", "x".repeat(1_000));
    const page = await site.browser.open(`${site.address()}#/keys/room`);
    await page.getByRole("button", { name: "Sizes" }).click();
    const [large, small] = await Promise.all(
      ["large", "small"].map((name) => page.locator(".treemap").getByRole("link", { name }).boundingBox()),
    );
    expect(large?.width ?? 0).toBeGreaterThan(small?.width ?? 0);
    await page.getByRole("button", { name: "Set quota…" }).click();
    await page.getByLabel("Maximum number of keys").fill("3");
    await page.getByLabel("Maximum size").fill("0.101");
    await page.getByRole("button", { name: "Set", exact: true }).click();
    await page.getByText("2 of 3").waitFor();
    expect(await violations(page)).toEqual([]);
    expect(await site.quorate.quota.get("/room")).toMatchObject({ keysMax: 3 });
    await site.quorate.put("/room/third", "x");
    await page.getByText("3 of 3").waitFor();
    await page.getByRole("button", { name: "Edit…" }).click();
    expect(await page.getByLabel("Maximum size").inputValue()).toBe("0.101");
  });

  it("opens keys from etcd clients that are not valid paths", async () => {
    await site.quorate.put("etcd:/registry/", "theirs");
    const page = await site.browser.open(`${site.address()}#/keys`);
    await page.getByRole("searchbox").fill("registry/");
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: "etcd:/registry/" }).click();
    await page.getByText("theirs").waitFor();
    await page.getByRole("heading", { name: "etcd:/registry/" }).waitFor();
    await site.quorate.put("etcd:plain", "x");
    await page.getByRole("searchbox").fill("plain");
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: "etcd:plain" }).waitFor();
  });

  it("on a phone, navigates from a directory to its keys and offers the same actions as a wide screen", async () => {
    await site.quorate.put("/phone/deep/key", "found it");
    const viewport = { width: 390, height: 800 };
    const page = await site.browser.open(`${site.address()}#/keys/phone`, { viewport });
    for (const name of ["deep", "key"]) await page.getByRole("link", { name, exact: true }).click();
    await page.getByText("found it").waitFor();
    await page.getByRole("link", { name: "All keys" }).click();
    for (const name of ["Export all keys", "Import keys…", "Sizes"]) {
      await page.getByRole("button", { name }).waitFor();
    }
  });

  it("accepts a directory with a trailing slash, and a revision with thousands separators", async () => {
    await site.quorate.put("/pasted/child", "1");
    const page = await site.browser.open(`${site.address()}#/keys/pasted/`);
    await page.getByRole("article").getByRole("link", { name: "child" }).waitFor();
    await page.getByLabel("As of revision").fill("1,234,567");
    await page.keyboard.press("Enter");
    await page.waitForURL(/#\/keys\/pasted\?revision=1234567$/);
  });

  it("fits a key's history into a narrow window", async () => {
    for (const value of ["1", "2"]) await site.quorate.put("/narrow", value);
    const viewport = { width: 1024, height: 700 };
    const page = await site.browser.open(`${site.address()}#/keys/narrow`, { viewport });
    await page.getByRole("button", { name: "History" }).click();
    await page.getByLabel("Compared with").waitFor();
    const overflow = await page.locator(".history").evaluate((each) => each.scrollWidth - each.clientWidth);
    expect(overflow).toBe(0);
  });

  it("shows no value for a revision that cannot be read", async () => {
    await site.quorate.put("/ahead", "of today");
    const page = await site.browser.open(`${site.address()}#/keys/ahead`);
    await page.getByText("of today").waitFor();
    await page.getByLabel("As of revision").fill("99999999");
    await page.keyboard.press("Enter");
    await page.getByRole("article").getByText("has not happened yet").waitFor();
    expect(await page.getByText("of today").count()).toBe(0);
  });

  it("search results follow changes while Live is on, and Enter searches again", async () => {
    await site.quorate.put("/hay/pin-1", "x");
    const page = await site.browser.open(`${site.address()}#/keys`);
    await page.getByRole("searchbox").fill("pin-");
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: "/hay/pin-1" }).waitFor();
    await site.quorate.delete("/hay/pin-1");
    await site.quorate.put("/hay/pin-2", "x");
    await page.getByRole("link", { name: "/hay/pin-2" }).waitFor();
    expect(await page.locator(".found a").allTextContents()).toEqual(["/hay/pin-2"]);
    await page.getByLabel("Live").uncheck();
    await site.quorate.put("/hay/pin-3", "x");
    await page.getByRole("searchbox").press("Enter");
    await page.getByRole("link", { name: "/hay/pin-3" }).waitFor();
  });

  it("a slow search is repeated rarely for others' writes, and at once for the user's own", async () => {
    const page = await site.browser.open(`${site.address()}#/keys`);
    await page.clock.install();
    let searches = 0;
    await page.route("**/api/search", async (route) => {
      searches += 1;
      await page.clock.fastForward(2_000);
      await route.continue();
    });
    await page.getByRole("searchbox").fill("thimble");
    await page.keyboard.press("Enter");
    await page.getByText(/0 keys found, [\d,]+ searched$/).waitFor();
    for (let step = 0; step < 12; step += 1) {
      const { revision } = await site.quorate.put("/unrelated", "x");
      await page.clock.fastForward(3_000);
      await page.getByPlaceholder(`now, ${revision.toLocaleString("en-US")}`).waitFor();
    }
    // The first repetition is free. Each further one has to wait for 75 s.
    const elapsedMs = await page.evaluate(() => performance.now());
    expect(searches).toBeLessThanOrEqual(2 + Math.floor(elapsedMs / 75_000));
    await page.getByRole("button", { name: "New key" }).click();
    await page.getByLabel("Path").fill("/thimble");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await page.locator(".found").getByRole("link", { name: "/thimble" }).waitFor();
  });

  it("the tree stays open when another node answers", async () => {
    await site.quorate.put("/stays/open", "x");
    const page = await site.browser.open(`${site.address()}#/keys/stays/open`);
    await page.getByRole("treeitem", { name: "open", exact: true }).waitFor();
    await page.goto(`${site.address()}#/keys`);
    let answers = 0;
    await page.route("**/api/me", async (route) => {
      const me = await (await route.fetch()).json();
      answers += 1;
      await route.fulfill({ json: { ...me, node: "another" } });
    });
    // The page asks again only after it has shown the first answer.
    await eventually(async () => answers > 1, "two polls");
    expect(await page.getByRole("treeitem", { name: "open", exact: true }).count()).toBe(1);
    await page.unrouteAll({ behavior: "ignoreErrors" });
  });

  it("the tree shows a key whose name begins like hundreds of others", async () => {
    await Promise.all(Array.from({ length: 1_300 }, (_, at) => site.quorate.put(`/flat/item-${at}`, "x")));
    const page = await site.browser.open(`${site.address()}#/keys`);
    for (const name of ["item-2", "item-9", "item-15", "item-600"]) {
      await page.goto(`${site.address()}#/keys/flat/${name}`);
      await page.getByRole("treeitem", { name, exact: true, selected: true }).waitFor();
    }
  });

  it("on a phone, Sizes names small directories in a table instead of in their tiles", async () => {
    await Promise.all(Array.from({ length: 100 }, (_, at) => site.quorate.put(`/tiny/team-${at}/a`, "x")));
    const page = await site.browser.open(`${site.address()}#/keys/tiny`, {
      viewport: { width: 390, height: 800 },
    });
    await page.getByRole("button", { name: "Sizes" }).click();
    await page.getByRole("table").getByRole("link", { name: "team-99" }).waitFor();
    expect(await page.evaluate('getComputedStyle(document.querySelector(".treemap a")).fontSize')).toBe(
      "0px",
    );
  });

  it("offers no export of a missing key", async () => {
    const page = await site.browser.open(`${site.address()}#/keys/never`);
    await page.getByText("This key has no history").waitFor();
    expect(await page.getByRole("button", { name: "Export" }).count()).toBe(0);
  });
});
