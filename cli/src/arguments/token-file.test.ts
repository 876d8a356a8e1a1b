import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readGlobalOptions } from "./global-options.ts";

function tokenFile(): string {
  const dir = mkdtempSync(join(tmpdir(), "quorate-token-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  return join(dir, "token");
}

function tokenSource(env: NodeJS.ProcessEnv): () => string | undefined {
  const { token } = readGlobalOptions({}, env);
  return typeof token === "function" ? token : () => token;
}

it("reads the token from QUORATE_TOKEN_FILE, unless --token or QUORATE_TOKEN gives one", () => {
  const env = { QUORATE_TOKEN_FILE: tokenFile() };
  expect(readGlobalOptions({ token: "flag" }, env).token).toBe("flag");
  expect(readGlobalOptions({}, { ...env, QUORATE_TOKEN: "variable" }).token).toBe("variable");
  expect(() => readGlobalOptions({}, env)).toThrow(/cannot be read: ENOENT.*from QUORATE_TOKEN_FILE/);
  writeFileSync(env.QUORATE_TOKEN_FILE, "\n");
  expect(() => readGlobalOptions({}, env)).toThrow("(from QUORATE_TOKEN_FILE)");
  writeFileSync(env.QUORATE_TOKEN_FILE, "\ufeffsecret\r\n");
  expect(tokenSource(env)()).toBe("secret");
});

it("prefers the file to a container's own variable, but not to one that the caller changed or removed", () => {
  const env = { QUORATE_TOKEN_FILE: tokenFile(), QUORATE_TOKEN_FILE_REPLACES: "first\n" };
  writeFileSync(env.QUORATE_TOKEN_FILE, "rotated");
  expect(tokenSource({ ...env, QUORATE_TOKEN: "first\n" })()).toBe("rotated");
  expect(tokenSource({ ...env, QUORATE_TOKEN: "anna" })()).toBe("anna");
  expect(tokenSource(env)()).toBeUndefined();
});

it("follows the file, and keeps the last token while the file is empty or missing", () => {
  const file = tokenFile();
  writeFileSync(file, "first");
  const token = tokenSource({ QUORATE_TOKEN_FILE: file });
  for (const text of ["second", ""]) {
    writeFileSync(file, text);
    expect(token()).toBe("second");
  }
  rmSync(file);
  expect(token()).toBe("second");
});
