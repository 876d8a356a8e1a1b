import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { edit, editedText, saveEdit } from "./editing.js";
import { openConsole, program } from "./open-console.js";
import { violations } from "./violations.js";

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
});
