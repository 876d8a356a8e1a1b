import { mkdtempDisposableSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { writeAtomic } from "./atomic-write.ts";

it("reports an output path that is a directory or whose directory is missing", async () => {
  const write = (): void => expect.unreachable();
  await expect(writeAtomic(tmpdir(), write)).rejects.toThrow(`${tmpdir()} is a directory`);
  const missing = join(tmpdir(), "quorate-no-such-folder");
  await expect(writeAtomic(join(missing, "a"), write)).rejects.toThrow(`there is no directory ${missing}`);
});

it("deletes the drafts of the same file that killed processes have left", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-drafts-"));
  for (const name of ["a.1.part", "a.2.part", "b.1.part"]) writeFileSync(join(folder.path, name), "");
  for (const name of ["a.1.part", "b.1.part"]) utimesSync(join(folder.path, name), 0, 0);
  await writeAtomic(join(folder.path, "a"), (draft) => writeFileSync(draft, ""));
  expect(readdirSync(folder.path).sort()).toEqual(["a", "a.2.part", "b.1.part"]);
});
