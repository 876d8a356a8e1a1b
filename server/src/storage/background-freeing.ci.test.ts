import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { eventuallyPasses } from "../../../test/eventually.ts";
import { freeInBackground } from "./background-freeing.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-freeing-")));
afterAll(() => rmSync(folder, { recursive: true }));

const DESCRIPTORS = "/proc/self/fd";

/** Returns the files in the folder that this process has open, as reported by Linux. */
function openFiles(): string[] {
  return readdirSync(DESCRIPTORS)
    .map((descriptor) => join(DESCRIPTORS, descriptor))
    .flatMap((link) => {
      try {
        return [readlinkSync(link)];
      } catch {
        return [];
      }
    })
    .filter((file) => file.startsWith(folder));
}

it.runIf(existsSync(DESCRIPTORS))(
  "an unlinked file stays open, and is closed in the background",
  async () => {
    const file = join(folder, "large");
    writeFileSync(file, "x");
    freeInBackground([file, join(folder, "missing")], () => {
      rmSync(file);
      expect(openFiles()).toEqual([`${file} (deleted)`]);
    });
    expect(existsSync(file)).toBe(false);
    await eventuallyPasses(async () => expect(await openFiles()).toEqual([]));
  },
);

it.runIf(existsSync(DESCRIPTORS))(
  "a file's descriptor is closed even if unlinking the file fails",
  async () => {
    const file = join(folder, "kept");
    writeFileSync(file, "x");
    const refuse = (): void => {
      throw new Error("read-only");
    };
    expect(() => freeInBackground([file], refuse)).toThrow("read-only");
    await eventuallyPasses(async () => expect(await openFiles()).toEqual([]));
  },
);
