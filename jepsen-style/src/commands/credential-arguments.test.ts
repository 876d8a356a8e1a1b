import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { credentialsOf } from "./credential-arguments.js";

function read(flags = {}, env = {}) {
  const none = {
    "tls-ca": undefined,
    "tls-cert": undefined,
    "tls-key": undefined,
    "tls-server-name": undefined,
  };
  const lines: string[] = [];
  return {
    ...credentialsOf({ ...none, token: undefined, ...flags }, env, (line) => lines.push(line)),
    lines,
  };
}

test("flags win over variables, one by one", () => {
  const env = { QUORATE_TLS_CA: "missing", QUORATE_TLS_SERVER_NAME: '"db"', QUORATE_TOKEN_FILE: "missing" };
  expect(read({ "tls-ca": "system", token: "mine" }, env)).toEqual({
    credentials: { tls: { serverName: "db" }, token: "mine" },
    fallback: { credentials: { tls: {}, token: "mine" }, without: ["QUORATE_TLS_SERVER_NAME"] },
    lines: [],
  });
});

test("QUORATE_TOKEN wins over the token file, unless the file replaces it", () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-token-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const env = { QUORATE_TOKEN: "old", QUORATE_TOKEN_FILE: join(directory, "token") };
  writeFileSync(env.QUORATE_TOKEN_FILE, "new\n");
  expect(read({}, env).credentials.token).toBe("old");
  expect(read({}, { ...env, QUORATE_TOKEN_FILE_REPLACES: "old" }).credentials.token).toBe("new");
});

test("a shell that asks for TLS never sends a token without it", () => {
  expect(read({}, { QUORATE_TLS_CA: "system", QUORATE_TOKEN: "t" }).fallback.credentials).toEqual({});
  expect(read({ token: "t" }, { QUORATE_TLS_CA: "system" }).fallback.credentials).toEqual({});
});

test("an unusable variable is reported and ignored, but an unusable flag is an error", () => {
  expect(read({}, { QUORATE_TLS_CA: "missing", QUORATE_TOKEN: "t" })).toEqual({
    credentials: {},
    lines: [expect.stringMatching(/^ignoring QUORATE_TLS_CA: .*missing does not exist/)],
  });
  expect(() => read({ "tls-ca": "missing" })).toThrow("--tls-ca: missing does not exist");
});
