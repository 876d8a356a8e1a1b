import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Subject } from "../cluster/subject.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { commandNemesis } from "./command.ts";

test("a failed fault command is still healed, since it may have partly run", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-command-"));
  try {
    const script = join(directory, "hurt.sh");
    writeFileSync(script, `echo "$1" >> ${directory}/done\n[ "$1" = heal ]\n`);
    const strike = commandNemesis(`sh ${script}`).strike({} as Subject, seededRandom(1));
    await expect(strike).rejects.toThrow(/strike exited with 1$/);
    expect(readFileSync(join(directory, "done"), "utf8")).toBe("strike\nheal\n");
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("a run that exits abruptly still heals its active fault", () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-command-"));
  try {
    const [log, nemesis] = [join(directory, "done"), new URL("./command.ts", import.meta.url)];
    const program = `
      const { commandNemesis } = await import(${JSON.stringify(nemesis.href)});
      await commandNemesis("f() { echo $1 >> ${log}; }; f").strike();
      process.exit(3);`;
    const { status } = spawnSync(process.execPath, ["--input-type=module", "--eval", program]);
    expect([status, readFileSync(log, "utf8")]).toEqual([3, "strike\nheal\n"]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
