import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { foundingObstacle } from "../node/bootstrap/founding.ts";
import { openDataDirectory } from "../storage/data-directory.ts";
import { inspect } from "./inspection.ts";
import { recover } from "./recovery.ts";
import { put, Survivor } from "./survivor.test-support.ts";

/** Called after each rename. */
const steps = vi.hoisted(() => ({ after: (): void => undefined }));

vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  const renameSync: typeof fs.renameSync = (from, to) => {
    fs.renameSync(from, to);
    steps.after();
  };
  return { ...fs, renameSync };
});

const recoverIn = (path: string) =>
  recover(
    { from: path, to: path, inPlace: true, name: "n9", peerAddress: "10.0.0.9:7401", force: false },
    async () => true,
  );

it("a recovery in place that is killed at any step leaves no empty directory, and can be repeated", async () => {
  using survivor = await Survivor.make([put("/applied", "1")], [put("/logged", "2")]);
  writeFileSync(survivor.file("notes.txt"), "not a file of the node");
  const original = readFileSync(survivor.file("identity.json"), "utf8");
  const crashes: string[] = [];
  steps.after = () => {
    crashes.push(join(survivor.folder, `crash-${crashes.length}`));
    cpSync(survivor.path, crashes.at(-1) ?? "", { recursive: true });
  };
  const { retired = "" } = (await recoverIn(survivor.path)) ?? {};
  steps.after = () => undefined;
  expect(crashes.length).toBeGreaterThan(8);
  expect(readFileSync(join(retired, "identity.json"), "utf8")).toBe(original);
  expect(foundingObstacle({ initialClusterState: "new" }, survivor)).toContain(retired);

  for (const path of crashes) {
    if (readdirSync(path).includes("new.ready")) expect(() => openDataDirectory(path)).toThrow("repeat");
    else expect(readFileSync(join(path, "identity.json"), "utf8")).toBe(original);
    expect(await recoverIn(path)).toMatchObject({ directory: path, keys: 2 });
    expect(inspect(path)).toMatchObject({ identity: { name: "n9" }, problems: [] });
    const kept = readdirSync(path).filter((name) => name.startsWith("old"));
    expect(kept.map((name) => inspect(join(path, name)))).toContainEqual(
      expect.objectContaining({ identity: expect.objectContaining({ name: "n1" }), problems: [] }),
    );
    expect(readdirSync(path).filter((name) => /^new|notes/.test(name))).toEqual(["notes.txt"]);
  }
}, 600_000);
