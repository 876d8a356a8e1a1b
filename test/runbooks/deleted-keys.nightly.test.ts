import { expect, it } from "vitest";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

it("a deleted subtree comes back from the history, and nothing else changes", async () => {
  await using machines = await Machines.start();
  const page = new Page("deleted-keys");
  await using client = await machines.connect({ session: true });
  for (const key of ["a", "b", "c"]) await client.put(`/tenants/${key}`, key);
  await machines.type("admin", "quorate backup create /mnt/backup.quorate");
  const { revision } = await client.delete("/tenants", { recursive: true });
  await client.put("/app/new", "written since");
  await machines.expectSymptoms(page, "quorate history /tenants");
  await machines.follow(page, "Save", { "1041": String(revision - 1) });
  // A failed export must not overwrite the saved file.
  await machines.expectStop(page, "Save", { "1041": "never" });
  const [deletions] = await machines.follow(page, "Check");
  expect(deletions).toMatch(new RegExp(`^${revision}\tDELETE\t/tenants/a\t\troot$`, "m"));
  await machines.follow(page, "Fix");
  const expectBack = async (): Promise<void> => {
    for (const key of ["a", "b", "c"]) expect((await client.get(`/tenants/${key}`))?.text()).toBe(key);
    expect((await client.get("/app/new"))?.text()).toBe("written since");
  };
  await expectBack();

  await client.delete("/tenants", { recursive: true });
  await machines.follow(page, "From a backup");
  await machines.follow(page, "Fix");
  await expectBack();
  await machines.expectHealthy();
});
