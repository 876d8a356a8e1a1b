import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { hashOf } from "../node/tokens/new-token.ts";
import { lockDirectory } from "../storage/directory-lock.ts";
import { ClaimFile } from "../storage/identity/claim-file.ts";
import { type Identity, IdentityFile } from "../storage/identity/identity-file.ts";
import { regain } from "./regain.ts";

const identity: Identity = {
  clusterId: 1,
  memberId: 2,
  name: "n1",
  incarnation: "00",
  standing: "formed",
  starts: 1,
  nonces: [],
  founders: [],
};
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-regain-"));
  new IdentityFile(directory).write(identity);
});

afterEach(() => {
  rmSync(directory, { recursive: true });
});

it("regain stores only the token's hash for the next start, and returns the token to the caller", () => {
  const { token, ...regained } = regain(directory, "anna");
  expect(regained).toEqual({ user: "anna", node: "n1" });
  const file = new ClaimFile(directory);
  expect(file.read()).toMatchObject({ user: "anna", hash: hashOf(token) });
  expect(statSync(file.path).mode & 0o777).toBe(0o600);
  const texts = readdirSync(directory).map((name) => readFileSync(join(directory, name), "utf8"));
  expect(texts.filter((text) => text.includes(token.slice("quorate_".length)))).toEqual([]);
  file.remove();
  expect(file.read()).toBeUndefined();
});

it("regain does not follow symbolic links planted in the data directory", () => {
  const elsewhere = mkdtempSync(join(tmpdir(), "quorate-regain-"));
  try {
    const file = join(elsewhere, "shadow");
    writeFileSync(file, "of root");
    const { path } = new ClaimFile(directory);
    for (const link of [path, `${path}.new`]) symlinkSync(file, link);
    regain(directory, "anna");
    expect(readFileSync(file, "utf8")).toBe("of root");
    expect(new ClaimFile(directory).read()).toMatchObject({ user: "anna" });
  } finally {
    rmSync(elsewhere, { recursive: true });
  }
});

it("regain rejects a directory in use, a directory without a member, and an invalid user name", () => {
  const lock = lockDirectory(join(directory, "lock"));
  expect(() => regain(directory, "anna")).toThrow(/is in use by a node: stop it first$/);
  lock.release();
  expect(() => regain(directory, "..")).toThrow("a user name must be");
  for (const standing of ["fresh", "removed"] as const) {
    new IdentityFile(directory).write({ ...identity, standing });
    expect(() => regain(directory, "anna")).toThrow("does not belong to a cluster member");
  }
  new IdentityFile(directory).remove();
  expect(() => regain(directory, "anna")).toThrow("does not belong to a cluster member");
  expect(() => regain(join(directory, "none"), "anna")).toThrow("is not a directory");
  expect(new ClaimFile(directory).read()).toBeUndefined();
});
