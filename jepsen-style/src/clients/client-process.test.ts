import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { registerWorkload } from "../workloads/register.ts";
import { ClientProcess } from "./client-process.ts";

test("a client process that exits unexpectedly is a failure of the suite, not of the cluster", async () => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-clients-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const main = join(folder, "main.mjs");
  await writeFile(main, "process.exit(1);");
  const opened = new ClientProcess(main).open(registerWorkload, {
    api: "native",
    interrupts: false,
    seed: 1,
    endpoints: [],
    connect: { sessionTtlMs: 1 },
    operationTimeoutMs: 1,
  });
  await expect(opened).rejects.toThrow("the suite's clients failed: their process exited with 1");
});
