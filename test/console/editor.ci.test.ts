import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { edit, editedText, loseResponse, notice, saveEdit } from "./editing.ts";
import { openConsole, program } from "./open-console.ts";
import { violations } from "./violations.ts";

describe.runIf(program !== undefined)("editing keys", () => {
  const site = openConsole(1);
  const open = (path: string): Promise<Page> => site.browser.open(`${site.address()}#/keys${path}`);
  const textAt = async (path: string) => (await site.quorate.get(path))?.text();
  const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
  const closed = (page: Page) => page.getByRole("dialog").waitFor({ state: "detached" });

  it("loads the editor on demand, and highlights, validates, formats and shows a diff", async () => {
    await site.quorate.put("/json", '{"id":9007199254740993,"ratio":1.0}');
    const page = await open("/json");
    await button(page, "Edit").waitFor();
    const loaded =
      'performance.getEntriesByType("resource").some(({ name }) => name.includes("code-editor"))';
    expect(await page.evaluate(loaded)).toBe(false);
    await button(page, "Edit").click();
    await button(page, "Format").click();
    const formatted = '{\n  "id": 9007199254740993,\n  "ratio": 1.0\n}';
    expect(await editedText(page)).toBe(formatted);
    const colors = await page
      .locator(".cm-line span")
      .evaluateAll((spans) =>
        spans.map((span) => span.ownerDocument.defaultView.getComputedStyle(span).color),
      );
    expect(new Set(colors).size).toBeGreaterThan(1);
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await violations(page)).toEqual([]);
    }
    await page.getByRole("textbox", { name: "/json" }).fill('{"id": ');
    await page.getByText("Invalid JSON").waitFor();
    await page.getByLabel("Syntax").selectOption("yaml");
    await page.getByText("Invalid YAML").waitFor();
    await page.getByRole("textbox", { name: "/json" }).fill(formatted);
    await button(page, "Review changes…").click();
    await page.getByRole("region", { name: "Diff" }).getByText('+   "ratio": 1.0').waitFor();
    expect([await textAt("/json"), await violations(page)]).toEqual([
      '{"id":9007199254740993,"ratio":1.0}',
      [],
    ]);
    await button(page, "Save").click();
    await closed(page);
    expect(await textAt("/json")).toBe(formatted);
  });

  it("the editor changes line endings only on request", async () => {
    await site.quorate.put("/script", "from Windows\r\nothers\n");
    const page = await open("/script");
    await edit(page, "#!/bin/sh\nfrom Windows\necho\n");
    await saveEdit(page);
    await closed(page);
    expect(await textAt("/script")).toBe("#!/bin/sh\nfrom Windows\r\necho\n");
    await page.getByText("#!/bin/sh").waitFor();
    await button(page, "Edit").click();
    await page.getByLabel("Line endings").selectOption("crlf");
    await saveEdit(page);
    await closed(page);
    expect(await textAt("/script")).toBe("#!/bin/sh\r\nfrom Windows\r\necho\r\n");
  });

  it("cancels a delete if a key was added after its preview", async () => {
    for (const name of ["a", "b"]) await site.quorate.put(`/old/${name}`, "1");
    const page = await open("/old");
    await button(page, "Delete…").click();
    await button(page, "Delete 2 keys").waitFor();
    await site.quorate.put("/old/new", "not previewed");
    await button(page, "Delete 2 keys").click();
    await page.getByText("nothing was deleted").waitFor();
    expect((await site.quorate.list("/old")).nodes).toHaveLength(3);
    await button(page, "Delete 3 keys").click();
    await closed(page);
    expect((await site.quorate.list("/old")).nodes).toEqual([]);
  });

  it("copies and renames a subtree as previewed, without overwriting existing keys", async () => {
    for (const path of ["/blue", "/blue/db", "/taken/x"]) await site.quorate.put(path, path);
    const page = await open("/blue");
    const submit = async (action: string, to: string): Promise<void> => {
      await page.getByLabel("New path").fill(to);
      await button(page, action).click();
    };
    await button(page, "Copy…").click();
    await submit("Copy", "/taken");
    await page.getByText("/taken already exists").waitFor();
    expect(await violations(page)).toEqual([]);
    await submit("Copy", "/green/");
    await page.getByRole("article", { name: "/green" }).getByRole("button", { name: "Rename…" }).click();
    await page.getByText("includes 2 keys").waitFor();
    await site.quorate.put("/green/late", "added");
    await submit("Rename", "/red");
    await page.getByText("includes 3 keys").waitFor();
    expect(await textAt("/red")).toBeUndefined();
    await submit("Rename", "/red");
    await page.getByRole("article", { name: "/red" }).waitFor();
    const paths = ["/blue/db", "/green/db", "/red", "/red/db", "/red/late"];
    expect(await Promise.all(paths.map(textAt))).toEqual([
      "/blue/db",
      undefined,
      "/blue",
      "/blue/db",
      "added",
    ]);
  });

  it("sets, shows and removes a TTL", async () => {
    await site.quorate.put("/temporary", "x");
    const page = await open("/temporary");
    const setTtl = async (ttl: string): Promise<void> => {
      await button(page, "Set TTL…").click();
      await page.getByLabel("Delete the key after").fill(ttl);
      expect(await violations(page)).toEqual([]);
      await button(page, "Set TTL").click();
      await closed(page);
    };
    await button(page, "Set TTL…").click();
    await page.getByLabel("Delete the key after").fill("400d");
    await button(page, "Set TTL").click();
    await page.getByText("A TTL can be at most 366d.").waitFor();
    await page.getByLabel("Delete the key after").fill("25h");
    await loseResponse(page, "KV/txn");
    await button(page, "Set TTL").click();
    await page.getByRole("dialog").getByText("not responding").waitFor();
    await button(page, "Set TTL").click();
    await notice(page, "/temporary expires in 1d 1h.");
    await page.getByText(/ of 1d 1h$/).waitFor();
    await setTtl("2h");
    await page.getByText(/ of 2h$/).waitFor();
    const { lease = 0 } = (await site.quorate.get("/temporary")) ?? {};
    expect(await site.quorate.leaseStatus(lease)).toMatchObject({ ttlMs: 7_200_000 });
    await setTtl("");
    expect((await site.quorate.get("/temporary"))?.lease).toBe(0);
  });

  it("tells apart keys that differ in whitespace, and lists those without a leading slash", async () => {
    for (const name of ["a b", "a  b", "a b ", "a\u00a0b"]) await site.quorate.put(`/spaces/${name}`, "x");
    for (const name of ["etcd:#first", "etcd:traefik/rule"]) await site.quorate.put(name, "from etcd");
    const page = await open("/spaces");
    await page.locator(".below a").first().waitFor();
    expect(await page.locator(".below a").allTextContents()).toEqual(["a␣␣b", "a b", "a b␣", "a⟨U+00A0⟩b"]);
    await page.getByRole("treeitem", { name: "etcd:#first" }).waitFor();
    await page.getByRole("treeitem", { name: "etcd:traefik/rule" }).click();
    await page.getByText("from etcd").waitFor();
    expect(await violations(page)).toEqual([]);
  });

  it("merges another client's change into a value of 5,000 lines", async () => {
    const flags = Object.fromEntries(Array.from({ length: 5_200 }, (_, at) => [`flag${at}`, false]));
    const text = JSON.stringify(flags, undefined, 1);
    await site.quorate.put("/long", text);
    const page = await open("/long");
    await button(page, "Edit").click();
    await page.locator(".cm-content:focus").press("End");
    await page.keyboard.press("Enter");
    await page.keyboard.type('"mine": 1,');
    await site.quorate.put("/long", text.replace('"flag900": false', '"flag900": true'));
    await saveEdit(page);
    await page.locator(".conflict .gone").getByText('"flag900": true').waitFor();
    await button(page, "Continue editing").click();
    await saveEdit(page);
    await notice(page, "Saved /long.");
    expect(JSON.parse(await textAt("/long"))).toEqual({ ...flags, flag900: true, mine: 1 });
  });

  it("a second conflict does not bring back a change that its author reverted", async () => {
    await site.quorate.put("/twice", "a: 1\nmaintenance: false\n");
    const page = await open("/twice");
    await edit(page, "a: 100\nmaintenance: false\n");
    await site.quorate.put("/twice", "a: 1\nmaintenance: true\n");
    await saveEdit(page);
    await button(page, "Save merged value").waitFor();
    await site.quorate.put("/twice", "a: 1\nmaintenance: false\n");
    await button(page, "Save merged value").click();
    await page.getByText("maintenance: true").first().waitFor({ state: "detached" });
    await button(page, "Save merged value").click();
    await notice(page, "Saved /twice.");
    expect(await textAt("/twice")).toBe("a: 100\nmaintenance: false\n");
  });

  it.each([
    ["a: 1\nb: 2\n", "timeout: 5\na: 1\nb: 2\n", "a: 1\nb: 2\ntimeout: 30\n", "Map keys must be unique"],
    [
      '{\n"a": 1,\n"b": 2\n}',
      '{\n"t": 5,\n"a": 1,\n"b": 2\n}',
      '{\n"a": 1,\n"b": 2,\n"t": 30\n}',
      "occurs twice",
    ],
  ])("validates the merged value of %j", async (base, mine, theirs, problem) => {
    await site.quorate.put("/merged", base);
    const page = await open("/merged");
    await edit(page, mine);
    await site.quorate.put("/merged", theirs);
    await saveEdit(page);
    await page.locator(".conflict").getByText(problem).waitFor();
    expect(await button(page, "Save merged value").isDisabled()).toBe(true);
    await button(page, "Continue editing").click();
    await button(page, "Review changes…").click();
    await button(page, "Save anyway").waitFor();
    expect(await textAt("/merged")).toBe(theirs);
  });

  it("keeps CRLF through a conflict, and in an edited line of a mixed value", async () => {
    await site.quorate.put("/crlf", "a=1\r\nb=2\r\nc=3\r\n");
    const page = await open("/crlf");
    await edit(page, "a=1\nb=50\nc=3\n");
    await site.quorate.put("/crlf", "a=1\r\nb=7\r\nc=3\r\n");
    await saveEdit(page);
    await button(page, "Resolve conflicts").click();
    expect(await page.getByLabel("Line endings").inputValue()).toBe("crlf");
    await page.getByRole("textbox", { name: "/crlf" }).fill("a=1\nb=50\nc=3\nd=4\n");
    await saveEdit(page);
    await notice(page, "Saved /crlf.");
    expect(await textAt("/crlf")).toBe("a=1\r\nb=50\r\nc=3\r\nd=4\r\n");

    await site.quorate.put("/mixed", "a=1\r\nb=2\n");
    await page.goto(`${site.address()}#/keys/mixed`);
    await page.getByRole("article", { name: "/mixed" }).waitFor();
    await edit(page, "a=15\nb=2\n");
    await saveEdit(page);
    await notice(page, "Saved /mixed.");
    expect(await textAt("/mixed")).toBe("a=15\r\nb=2\n");
  });

  it("New key begins in the selected directory, warns of broken JSON, and keeps pasted line endings", async () => {
    await site.quorate.put("/app/db", "x");
    const permissions = ["clipboard-read", "clipboard-write"];
    const page = await site.browser.open(`${site.address()}#/keys/app`, { permissions });
    await page.getByRole("treeitem", { name: "app", exact: true }).waitFor();
    await button(page, "New key").click();
    const dialog = page.getByRole("dialog");
    expect(await dialog.getByLabel("Path").inputValue()).toBe("/app/");
    await dialog.getByLabel("Path").fill("/app/pasted");
    await page.evaluate((text) => navigator.clipboard.writeText(text), '{\r\n"a": \r\n}');
    await dialog.getByLabel("Value").press("Control+v");
    await dialog.getByText("Invalid JSON").waitFor();
    await button(page, "Create anyway").click();
    await notice(page, "Saved /app/pasted.");
    expect([await textAt("/app/pasted"), await violations(page)]).toEqual(['{\r\n"a": \r\n}', []]);
  });

  it("asks before it discards an edit, and recognizes a save whose response was lost", async () => {
    await site.quorate.put("/lost", "old");
    const page = await open("/lost");
    await edit(page, "new");
    await button(page, "Review changes…").and(page.locator(":enabled")).waitFor();
    const asked = page.waitForEvent("dialog").then((question) => question.dismiss());
    await Promise.all([asked, button(page, "Cancel").click()]);
    await loseResponse(page, "KV/txn");
    await saveEdit(page);
    await page.getByRole("dialog").getByText("not responding").waitFor();
    await button(page, "Save").click();
    await notice(page, "Saved /lost.");
    expect(await site.quorate.get("/lost")).toMatchObject({ version: 2 });
  });

  it("a rename moves the quota, also if its response was lost", async () => {
    for (const name of ["a", "b", "c"]) await site.quorate.put(`/q/${name}`, "1");
    await site.quorate.quota.set("/q", { keysMax: 3 });
    const page = await open("/q");
    await button(page, "Rename…").click();
    await page.getByText("It also moves 1 quota.").waitFor();
    await page.getByLabel("New path").fill("/q2");
    await loseResponse(page, "KV/txn");
    await button(page, "Rename").click();
    await page.getByRole("dialog").getByText("not responding").waitFor();
    await button(page, "Rename").click();
    await notice(page, "Moved 3 keys and 1 quota to /q2.");
    await expect(site.quorate.put("/q2/d", "1")).rejects.toMatchObject({ code: "QUOTA_EXCEEDED" });
    expect(await site.quorate.quota.get("/q")).toBeUndefined();
  });

  it("gives the command for a copy that does not fit in one transaction", async () => {
    await Promise.all(Array.from({ length: 121 }, (_, at) => site.quorate.put(`/wide/${at}`, "1")));
    const page = await open("/wide");
    await button(page, "Copy…").click();
    await page.getByLabel("New path").fill("/wide 2");
    await page
      .getByText("quorate export /wide | quorate import --from /wide --to '/wide 2' --recipes '/wide 2'")
      .waitFor();
  });

  it("New key does not mistake a key that expires for the one that it creates", async () => {
    await site.quorate.put("/maintenance", "on", { ttlMs: 3_600_000 });
    const page = await open("");
    await button(page, "New key").click();
    await page.getByLabel("Path").fill("/maintenance");
    await page.getByRole("dialog").getByLabel("Value").fill("on");
    await button(page, "Create").click();
    await page.getByText("/maintenance already exists").waitFor();
  });
});
