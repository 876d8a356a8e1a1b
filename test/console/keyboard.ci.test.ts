import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { openConsole, program } from "./open-console.ts";

const focusIsOn = (page: Page, text: string): Promise<void> =>
  page.locator("button:focus", { hasText: text }).waitFor();

async function saveByKeyboard(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Review changes…", disabled: false }).waitFor();
  for (const key of ["Tab", "Enter"]) await page.keyboard.press(key);
  await page.getByRole("button", { name: "Save", exact: true }).press("Enter");
}

describe.runIf(program !== undefined)("the page, by keyboard alone", () => {
  const site = openConsole(1);

  it("a dialog takes keyboard focus when it opens, and returns it when it closes", async () => {
    const page = await site.browser.open(`${site.address()}#/keys`);
    await page.getByRole("button", { name: "New key" }).press("Enter");
    await page.locator("dialog input:focus").waitFor();
    await page.keyboard.press("End");
    await page.keyboard.type("two words");
    await page.keyboard.press("Tab");
    await page.keyboard.type("a long value");
    const asked = page.waitForEvent("dialog").then((question) => question.dismiss());
    await Promise.all([asked, page.keyboard.press("Escape")]);
    await page.getByRole("button", { name: "Create" }).press("Enter");
    await focusIsOn(page, "New key");
    expect((await site.quorate.get("/two words"))?.text()).toBe("a long value");
  });

  it("the editor takes keyboard focus when it opens, and regains it after a conflict", async () => {
    await site.quorate.put("/typed", "a\nb\nc\nd\n");
    const page = await site.browser.open(`${site.address()}#/keys/typed`);
    await page.getByRole("button", { name: "Edit" }).press("Enter");
    await page.locator(".cm-content:focus").waitFor();
    await page.keyboard.press("Control+End");
    await page.keyboard.type("mine");
    await site.quorate.put("/typed", "theirs\nb\nc\nd\n");
    await saveByKeyboard(page);
    await page.locator(".conflict:focus").waitFor();
    await page.getByRole("button", { name: "Continue editing" }).press("Enter");
    await page.locator(".cm-content:focus").waitFor();
    await saveByKeyboard(page);
    await eventually(
      async () => (await site.quorate.get("/typed"))?.text() === "theirs\nb\nc\nd\nmine",
      "both",
    );
    await focusIsOn(page, "Edit");
  });
});
