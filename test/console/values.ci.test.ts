import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { editedText, saveEdit } from "./editing.ts";
import { openConsole, program } from "./open-console.ts";

describe.runIf(program !== undefined)("a value on the page", () => {
  const site = openConsole(1);

  it("keeps an unsaved edit while the user views other keys", async () => {
    await site.quorate.put("/drafts/a", "first");
    await site.quorate.put("/drafts/b", "other");
    const page = await site.browser.open(`${site.address()}#/keys/drafts/a`);
    await page.getByRole("button", { name: "Edit" }).click();
    await page.getByRole("textbox", { name: "/drafts/a" }).fill("half a sentence");
    await page.getByRole("treeitem", { name: "b", exact: true }).click();
    await page.getByText("other").waitFor();
    await page.getByRole("link", { name: "Cluster" }).click();
    await page.getByRole("link", { name: "Keys" }).click();
    await page.getByRole("status").getByRole("link", { name: "/drafts/a" }).click();
    expect(await editedText(page)).toBe("half a sentence");
    await saveEdit(page);
    await eventually(
      async () => (await site.quorate.get("/drafts/a"))?.text() === "half a sentence",
      "the save",
    );
    await page.getByRole("status").getByRole("link", { name: "/drafts/a" }).waitFor({ state: "detached" });
  });

  it("shows a deleted key's history, diffs any two versions, and restores one", async () => {
    for (const value of ["one", "two", "three"]) await site.quorate.put("/deleted/key", value);
    await site.quorate.delete("/deleted/key");
    const page = await site.browser.open(`${site.address()}#/keys/deleted/key`);
    await page.getByText("This key does not exist").waitFor();
    await page.getByRole("button", { name: /version 3/ }).click();
    const oldest = page.getByLabel("Compared with").locator("option").last();
    await page.getByLabel("Compared with").selectOption((await oldest.getAttribute("value")) ?? "");
    const difference = page.getByRole("region", { name: "Diff" });
    await difference.getByText("− one").waitFor();
    await difference.getByText("+ three").waitFor();
    await page.getByRole("button", { name: /version 2/ }).click();
    await page.getByRole("button", { name: "Restore this version…" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Restore" }).click();
    await eventually(
      async () => (await site.quorate.get("/deleted/key"))?.text() === "two",
      "the restored value",
    );
  });

  it("shows JSON as YAML, and YAML as JSON", async () => {
    await site.quorate.put("/forms/json", '{"pool": 20, "names": ["a"]}');
    await site.quorate.put(
      "/forms/yaml",
      "a: &a {pool: 20}\n---\nb: &b {n: 0.12345678901234567890123}\nc: {<<: *b}\n",
    );
    const page = await site.browser.open(`${site.address()}#/keys/forms/json`);
    await page.getByRole("button", { name: "YAML" }).click();
    await page.getByText("pool: 20").waitFor();
    await page.goto(`${site.address()}#/keys/forms/yaml`);
    await page.getByRole("button", { name: "JSON" }).click();
    await page.getByText('"pool": 20').waitFor();
    await page.getByText('"c": { "n": "0.12345678901234567890123" }').waitFor();
  });

  it("concurrent edits of a key lose no change, and are merged if they do not conflict", async () => {
    const path = "/both/key";
    await site.quorate.put(path, "a\nb\nc\nd\ne");
    const pages = [
      await site.browser.open(`${site.address()}#/keys${path}`),
      await site.browser.open(`${site.address()}#/keys${path}`),
    ];
    for (const page of pages) await page.getByRole("button", { name: "Edit" }).click();
    const [ann, ben] = pages as [Page, Page];
    await ann.getByRole("textbox", { name: path }).fill("ANN\nb\nc\nd\ne");
    await saveEdit(ann);
    await ann.getByRole("button", { name: "Edit" }).waitFor();
    await ben.getByRole("textbox", { name: path }).fill("a\nb\nc\nd\nBEN");
    await saveEdit(ben);
    await ben.getByText("The key changed while you were editing").waitFor();
    expect((await site.quorate.get(path))?.text()).toBe("ANN\nb\nc\nd\ne");
    await ben.getByRole("button", { name: "Save merged value" }).click();
    await eventually(
      async () => (await site.quorate.get(path))?.text() === "ANN\nb\nc\nd\nBEN",
      "both changes",
    );
    await ann.getByText("BEN").waitFor();
    for (const page of pages) await page.getByRole("button", { name: "Edit" }).click();
    await ann.getByRole("textbox", { name: path }).fill("ann");
    await saveEdit(ann);
    await ann.getByRole("button", { name: "Edit" }).waitFor();
    await ben.getByRole("textbox", { name: path }).fill("ben");
    await saveEdit(ben);
    await ben.getByRole("button", { name: "Resolve conflicts" }).click();
    const text = ben.getByRole("textbox", { name: path });
    expect(await editedText(ben)).toMatch(/yours\nben\n=+\nann\n>+ theirs$/);
    expect(await ben.getByRole("button", { name: "Review changes…" }).isDisabled()).toBe(true);
    await text.fill("ann and ben");
    await saveEdit(ben);
    await eventually(async () => (await site.quorate.get(path))?.text() === "ann and ben", "the decision");
  });

  it("preserves line endings when editing, and shows long numbers without rounding", async () => {
    const path = "/by-hand/lines";
    await site.quorate.put(path, '{"id": 9007199254740993,\r\n"a": 1}');
    const page = await site.browser.open(`${site.address()}#/keys${path}`);
    await page.getByText("9007199254740993").waitFor();
    await page.getByRole("button", { name: "Edit" }).click();
    await page.getByRole("textbox", { name: path }).fill('{"id": 9007199254740993,\n"a": 2}');
    await saveEdit(page);
    await page.getByRole("button", { name: "Edit" }).waitFor();
    expect((await site.quorate.get(path))?.text()).toBe('{"id": 9007199254740993,\r\n"a": 2}');
  });
});
