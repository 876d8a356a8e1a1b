import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { credentialsOf } from "./credential-arguments.ts";

const read = (flags = {}, env = {}) => credentialsOf(flags, env);

test("flags win over variables, one by one", () => {
  const env = { QUORATE_TLS_CA: "missing", QUORATE_TLS_SERVER_NAME: '"db"', QUORATE_TOKEN_FILE: "missing" };
  expect(read({ "tls-ca": "system", token: "mine" }, env)).toEqual({
    credentials: { tls: { serverName: "db" }, token: "mine" },
    tlsVariables: [],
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

test.each(["endpoints", "etcd-endpoints"])("an https:// address in --%s turns TLS on", (flag) => {
  expect(read({ [flag]: "https://db:1" }, { QUORATE_TLS: "off" }).credentials.tls).toBe(true);
  expect(read({ [flag]: "http://db:1" }).credentials.tls).toBeUndefined();
});

test("an unusable variable or flag is an error that names it", () => {
  expect(() => read({}, { QUORATE_TLS_CA: "missing" })).toThrow("QUORATE_TLS_CA: missing does not exist");
  expect(() => read({}, { QUORATE_TOKEN_FILE: "missing" })).toThrow(/^QUORATE_TOKEN_FILE: .*missing/);
  expect(() => read({ "tls-ca": "missing" })).toThrow("--tls-ca: missing does not exist");
});
