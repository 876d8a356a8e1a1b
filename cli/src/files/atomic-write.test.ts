import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { writeAtomic } from "./atomic-write.js";

it("reports an output path that is a directory or whose directory is missing", async () => {
  const write = (): void => expect.unreachable();
  await expect(writeAtomic(tmpdir(), write)).rejects.toThrow(`${tmpdir()} is a directory`);
  const missing = join(tmpdir(), "quorate-no-such-folder");
  await expect(writeAtomic(join(missing, "a"), write)).rejects.toThrow(`there is no directory ${missing}`);
});
