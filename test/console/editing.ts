import type { Page, Route } from "playwright-core";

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

/** Waits for the notice with which an action ends. */
export async function notice(page: Page, text: string): Promise<void> {
  await page.locator(".notice").getByText(text).waitFor();
}

/** Lets the next request with this name reach the node, and loses its response. */
export async function loseResponse(page: Page, name: string): Promise<void> {
  const lose = async (route: Route): Promise<void> => {
    await route.fetch();
    await route.abort();
  };
  await page.route(`**/api/${name}`, lose, { times: 1 });
}
