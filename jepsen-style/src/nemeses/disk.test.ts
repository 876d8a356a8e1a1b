import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect, test } from "vitest";
import { disks } from "./disk.ts";

test("disk faults are unavailable when strace is installed but may not attach", () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-strace-"));
  const { PATH } = process.env;
  try {
    const refused = 'echo "strace: attach: ptrace(PTRACE_SEIZE, 7): Operation not permitted" >&2; exit 1';
    const script = `#!/bin/sh\n[ "$1" = --version ] && exit 0\n${refused}\n`;
    writeFileSync(join(directory, "strace"), script, { mode: 0o755 });
    process.env.PATH = `${directory}${delimiter}${PATH}`;
    expect(disks.map((nemesis) => nemesis.missing?.())).toEqual(
      disks.map(() => expect.stringMatching(/^strace is not permitted to attach to a running server/)),
    );
  } finally {
    process.env.PATH = PATH;
    rmSync(directory, { recursive: true });
  }
});
