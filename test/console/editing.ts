import type { Page } from "playwright-core";

/** Opens the editor of the key that the page shows, and replaces its text. */
export async function edit(page: Page, text: string): Promise<void> {
  await page.getByRole("button", { name: "Edit" }).click();
  await page.getByRole("textbox", { name: "Value of" }).fill(text);
}

/** Returns the editor's contents. */
export async function editedText(page: Page): Promise<string> {
  await page.locator(".cm-content").waitFor();
  return (await page.locator(".cm-line").allTextContents()).join("\n");
}

/** Reviews the edit and confirms it. */
export async function saveEdit(page: Page, action = "Save"): Promise<void> {
  await page.getByRole("button", { name: "Review changes…", disabled: false }).press("Enter");
  await page.getByRole("dialog").getByRole("button", { name: action, exact: true }).press("Enter");
}
