import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { isOnContainerMount, readableSecrets } from "./readable-secrets.ts";

/** Creates a file in a folder that everybody can reach, which the user's own temporary folder may not be. */
function secret(name: string, mode: number): { top: string; file: string } {
  const top = realpathSync(mkdtempSync("/tmp/quorate-secrets-"));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const file = join(top, name);
  mkdirSync(dirname(file));
  writeFileSync(file, "");
  for (const folder of [top, dirname(file)]) chmodSync(folder, 0o755);
  chmodSync(file, mode);
  return { top, file };
}

it("finds a file that everybody can read, once, and skips missing ones and devices", async () => {
  const { top, file } = secret("n1/key", 0o644);
  symlinkSync(file, join(top, "link"));
  expect(await readableSecrets([join(top, "missing"), "/dev/null", file, join(top, "link")])).toEqual([file]);
});

it.each(["600", "440", "640"])("accepts the mode %s", async (mode) => {
  expect(await readableSecrets([secret("n1/key", Number.parseInt(mode, 8)).file])).toEqual([]);
});

it("accepts any mode below a directory that others cannot enter", async () => {
  const { top, file } = secret("n1/key", 0o666);
  chmodSync(top, 0o750);
  expect(await readableSecrets([file])).toEqual([]);
  chmodSync(top, 0o711);
  expect(await readableSecrets([file])).toEqual([file]);
});

it("accepts a secret volume of Kubernetes with its default mode", async () => {
  const { top, file } = secret("..2030_01_31_14_00_00.123/tls.key", 0o644);
  symlinkSync(dirname(file), join(top, "..data"));
  symlinkSync("..data/tls.key", join(top, "tls.key"));
  expect(await readableSecrets([join(top, "tls.key")])).toEqual([]);
});

it.each([
  ["a secret with a subPath", "/..2030/tls.key /etc/quorate/key ro,relatime - tmpfs tmpfs rw", true],
  ["a secret of Swarm", "/ /etc/quorate ro,relatime - tmpfs tmpfs rw", true],
  ["a secret of Compose", "/home/ann/my\\040app/key /etc/quorate/key ro,relatime - ext4 /dev/sda1 rw", true],
  ["a read-only volume", "/home/ann/n1 /etc/quorate ro master:1 - ext4 /dev/sda1 rw", true],
  ["a writable volume", "/home/ann/n1 /etc/quorate rw,relatime - ext4 /dev/sda1 rw", false],
  ["a neighbour of a volume", "/home/ann/n1 /etc/quo ro - ext4 /dev/sda1 rw", false],
  ["ProtectSystem=strict", "/@ / ro,relatime - btrfs /dev/sda1 rw", false],
  ["ProtectSystem=full", "/etc /etc ro,relatime - ext4 /dev/sda1 rw", false],
  ["a read-only partition", "/ /etc ro,relatime - ext4 /dev/sda2 rw", false],
])("tells whether a file was handed to a container: %s", (_, mount, expected) => {
  const mounts = `1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 8:1 ${mount}\n`;
  expect(isOnContainerMount("/etc/quorate/key", mounts)).toBe(expected);
});
