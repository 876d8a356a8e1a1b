import * as v from "valibot";
import { describe, expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { edit, saveEdit } from "./editing.ts";
import { openConsole, program } from "./open-console.ts";
import { violations } from "./violations.ts";

describe.runIf(program !== undefined)("configurations in the console", () => {
  const site = openConsole(1);
  const schema = { properties: { limits: { properties: { requests: { type: "number", maximum: 1000 } } } } };

  async function configAt(path: string) {
    const config = await site.quorate.config(path, { limits: v.any(), flags: v.any() });
    const dark = { state: "ENABLED", variants: { on: true }, defaultVariant: "on" };
    await config.publish({ limits: { requests: 100 }, flags: { flags: { dark } } }, { note: "first" });
    await config.keepSchema(schema);
    return config;
  }

  it("validates a configuration edit, publishes it with a note, and rolls it back", async () => {
    await using config = await configAt("/shop");
    const page = await site.browser.open(`${site.address()}#/keys/shop/limits`);
    await edit(page, '{"requests":99999}');
    await saveEdit(page, "Publish");
    await page.getByText("limits.requests: must be <= 1000").waitFor();
    expect([config.documents.limits, await violations(page)]).toEqual([{ requests: 100 }, []]);
    await page.keyboard.press("Escape");
    await page.getByRole("textbox", { name: "Value of" }).fill('{"requests":500}');
    await page.getByRole("button", { name: "Review changes…" }).click();
    await page.getByLabel("Note").fill("the sale");
    await page.getByRole("button", { name: "Publish" }).click();
    await eventually(() => config.documents.limits.requests === 500, "the new version");
    expect(config.versions().map(({ note }) => note)).toEqual(["the sale", "first"]);

    await page.goto(`${site.address()}#/coordination/configurations`);
    await page.getByText("Versions", { exact: true }).click();
    await page.getByRole("button", { name: "first" }).click();
    await page.getByRole("button", { name: "Roll back to this version…" }).click();
    await page.getByRole("dialog").getByText('"requests": 500').waitFor();
    await config.publish({ limits: { requests: 7 } });
    await page.getByRole("button", { name: "Roll back", exact: true }).click();
    await page.getByRole("dialog").getByText('"requests": 7').waitFor();
    expect([config.documents.limits, await violations(page)]).toEqual([{ requests: 7 }, []]);
    await page.getByRole("button", { name: "Roll back", exact: true }).click();
    await eventually(() => config.documents.limits.requests === 100, "the rollback");

    // A page that has not loaded the rollback yet rightly refuses to change the documents.
    await page.reload();
    await page.getByRole("button", { name: "Disable…" }).click();
    await page.getByRole("button", { name: "Publish" }).click();
    await eventually(() => config.documents.flags.flags.dark.state === "DISABLED", "the flag");
    expect(config.versions()[0]?.note).toBe("disabled dark");
  });

  it("keeps the versions of a configuration that is renamed, deleted and restored", async () => {
    const versionsAt = async (path: string) => {
      await using config = await site.quorate.config(path, { limits: v.any(), flags: v.any() });
      // A copy of a version has the time of the copy.
      return config.versions().map(({ timeMs: _, ...version }) => version);
    };
    for (const path of ["/old", "/lost"]) {
      await using config = await configAt(path);
      await config.publish({ limits: { requests: 200 } }, { note: "second" });
    }
    const [old, lost] = [await versionsAt("/old"), await versionsAt("/lost")];
    expect(old.map(({ note }) => note)).toEqual(["second", "first"]);
    await site.quorate.delete("/lost", { recursive: true });

    const page = await site.browser.open(`${site.address()}#/keys/old`);
    await page.getByRole("button", { name: "Rename…" }).click();
    await page.getByLabel("New path").fill("/new");
    await page.getByRole("button", { name: "Rename", exact: true }).click();
    await page.getByRole("article", { name: "/new" }).waitFor();
    await page.goto(`${site.address()}#/keys/lost`);
    await page.getByRole("button", { name: "Restore keys…" }).click();
    await page.getByRole("button", { name: "Restore 5 keys" }).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    // Skip the newest version in each list, which the console's rename or restore created.
    const earlier = [(await versionsAt("/new")).slice(1), (await versionsAt("/lost")).slice(1)];
    expect(earlier).toEqual([old, lost]);

    await using renamed = await site.quorate.config("/new", { limits: v.any(), flags: v.any() });
    await renamed.rollback(old[1]?.revision ?? 0);
    expect(renamed.documents.limits).toEqual({ requests: 100 });
  });

  it("validates an imported document", async () => {
    await using config = await configAt("/imported");
    const page = await site.browser.open(`${site.address()}#/keys`);
    await page.getByRole("button", { name: "Import keys…" }).click();
    const buffer = Buffer.from(JSON.stringify({ key: "/imported/limits", value: '{"requests":99999}' }));
    await page.getByLabel("File exported").setInputFiles({ name: "a.jsonl", mimeType: "text/plain", buffer });
    await page.getByRole("button", { name: "Import 1 key" }).click();
    await page.getByText("must be <= 1000").waitFor();
    expect(config.documents.limits).toEqual({ requests: 100 });
  });

  it.each([
    ["limits", "{", "limits is not valid JSON"],
    ["limits", '{"id":9007199254740993}', "too large to be read exactly"],
    ["flags", '{"flags":{"dark":{"state":"MAYBE"}}}', "invalid: flags:"],
    [".schema/json", '{"type":7}', "not a valid JSON Schema"],
    [".schema/json", '{"required":["other"]}', "must have required property"],
  ])("rejects publishing the document %s with the content %s", async (name, text, message) => {
    await using _config = await configAt("/rejecting");
    const path = `/rejecting/${name}`;
    const modRevision = (await site.quorate.get(path))?.modRevision;
    const response = await fetch(`${site.address()}console/api/publish`, {
      method: "POST",
      headers: { "x-quorate-console": "1" },
      body: JSON.stringify({ path: "/rejecting", edits: [{ path, text, modRevision }] }),
    });
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(message)]);
    expect((await site.quorate.get(path))?.modRevision).toBe(modRevision);
  });
});
