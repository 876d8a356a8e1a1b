import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { writeContexts } from "./contexts.ts";
import { DURATION_MS_MAX, parseDurationMs } from "./duration.ts";
import { defaultEndpoints, parseEndpoints } from "./endpoints.ts";
import { readGlobalOptions } from "./global-options.ts";
import { wholeNumber } from "./whole-number.ts";

describe("durations", () => {
  it.each([
    ["500ms", 500],
    ["5s", 5_000],
    ["1.5m", 90_000],
    ["1m30s", 90_000],
    ["10 sec", 10_000],
    ["1,5s", 1_500],
    ["2h", 7_200_000],
    ["3", 3_000],
    ["24h", DURATION_MS_MAX],
  ])("parses the duration %s as %i ms", (text, ms) => {
    expect(parseDurationMs("timeout", text)).toBe(ms);
  });

  it.each(["", "0", "-1s", "5 s5", "s", "2d", "25h", "0.1ms", "1e3", "Infinity", "2000"])(
    'rejects the invalid argument "%s"',
    (text) => {
      expect(() => parseDurationMs("timeout", text)).toThrow(/--timeout/);
    },
  );
});

describe("endpoints", () => {
  it("parses endpoint lists in order and removes duplicates", () => {
    expect(parseEndpoints(["b:2, a:1", "b:2;[::1]:3"])).toEqual(["b:2", "a:1", "[::1]:3"]);
  });

  it.each(["", ",", "host:", "host:0", "host:65536", ":1", "a b", "ftp://host", "http://host/path"])(
    'rejects the invalid argument "%s"',
    (text) => {
      expect(() => parseEndpoints([text])).toThrow(/--endpoints/);
    },
  );
});

describe("global options", () => {
  it("reports the source of a malformed token without printing the token", () => {
    const env = { QUORATE_TOKEN: "a secret" };
    expect(() => readGlobalOptions({}, env)).toThrow(
      /^--token: a token consists of ASCII characters.* \(from QUORATE_TOKEN\)$/,
    );
    expect(() => readGlobalOptions({ token: "" }, {})).toThrow(/^--token: /);
  });

  it("reads options from the command line, then the environment, then the defaults for a local cluster", () => {
    const env = { QUORATE_ENDPOINTS: "env:1", QUORATE_TIMEOUT: "2s", QUORATE_OUTPUT: "json" };
    expect(readGlobalOptions({ endpoints: "option:1", history: "h" }, env)).toEqual({
      endpoints: ["option:1"],
      secretFiles: [],
      timeoutMs: 2_000,
      isTimeoutDefault: false,
      output: "json",
      history: "h",
      color: "auto",
    });
    expect(readGlobalOptions({}, env).endpoints).toEqual(["env:1"]);
    expect(readGlobalOptions({}, { QUORATE_ENDPOINTS: "" })).toEqual({
      endpoints: defaultEndpoints,
      secretFiles: [],
      timeoutMs: 5_000,
      isTimeoutDefault: true,
      output: "text",
      history: undefined,
      color: "auto",
    });
  });

  it("strips quotes and Windows line endings from environment variables", () => {
    const env = {
      QUORATE_ENDPOINTS: '"a:1"\r',
      QUORATE_TOKEN: "'secret' ",
      QUORATE_OUTPUT: "json\r",
      QUORATE_TLS_CA: "system\r",
      QUORATE_CONTEXT: "\r",
      QUORATE_HISTORY: '""',
    };
    expect(readGlobalOptions({}, env)).toMatchObject({
      endpoints: ["a:1"],
      token: "secret",
      output: "json",
      tls: expect.any(Function),
      history: undefined,
    });
  });

  it("enables TLS for an https endpoint", () => {
    expect(readGlobalOptions({ endpoints: "https://a:1,b:2" }, {}).tls?.()).toEqual({});
    expect(readGlobalOptions({ endpoints: "http://a:1" }, {}).tls).toBeUndefined();
  });

  it("reports the source of an invalid option", () => {
    expect(() => readGlobalOptions({ timeout: "soon" }, {})).toThrow(
      /^--timeout: "soon" is not a duration.* 1m$/,
    );
    expect(() => readGlobalOptions({}, { QUORATE_TIMEOUT: "soon" })).toThrow(/--timeout.*QUORATE_TIMEOUT\)$/);
    expect(() => readGlobalOptions({}, { QUORATE_OUTPUT: "xml" })).toThrow(
      '--output: "xml" is not one of text, json, jsonl, yaml, table, raw (from QUORATE_OUTPUT)',
    );
  });
});

describe("a context", () => {
  let env: Readonly<Record<string, string>>;
  let directory: string;

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "quorate-contexts-"));
    env = { QUORATE_CONTEXTS: join(directory, "contexts.json") };
    await writeContexts(env, {
      current: "near",
      contexts: { near: { endpoints: "near", timeout: "9s" }, far: { endpoints: "far:1" } },
    });
  });

  afterEach(() => rmSync(directory, { recursive: true }));

  it("uses the context for options that are not set on the command line or in the environment", () => {
    expect(readGlobalOptions({}, env)).toMatchObject({ endpoints: ["near:7400"], timeoutMs: 9_000 });
    const both = { ...env, QUORATE_ENDPOINTS: "env:1" };
    expect(readGlobalOptions({}, both)).toMatchObject({ endpoints: ["env:1"], timeoutMs: 9_000 });
    expect(readGlobalOptions({ endpoints: "given:1" }, both).endpoints).toEqual(["given:1"]);
  });

  it("gives a context named on the command line precedence over the environment", () => {
    const both = { ...env, QUORATE_ENDPOINTS: "env:1" };
    expect(readGlobalOptions({ context: "far" }, both)).toMatchObject({
      endpoints: ["far:1"],
      timeoutMs: 5_000,
    });
    expect(readGlobalOptions({}, { ...env, QUORATE_CONTEXT: "far" }).endpoints).toEqual(["far:1"]);
    expect(() => readGlobalOptions({ context: "lost" }, env)).toThrow(
      /no context "lost"; `quorate context list`/,
    );
  });

  it("does not use a context's token and TLS settings for other endpoints unless --context is given", async () => {
    const near = { endpoints: "near", token: "secret", "tls-ca": "system", timeout: "9s" };
    await writeContexts(env, { current: "near", contexts: { near } });
    const whole = { token: "secret", tls: expect.any(Function), reserved: undefined };
    expect(readGlobalOptions({}, env)).toMatchObject(whole);
    expect(readGlobalOptions({ endpoints: "near:7400" }, env)).toMatchObject(whole);
    expect(readGlobalOptions({ endpoints: "far", context: "near" }, env)).toMatchObject(whole);
    const reserved = {
      context: "near",
      endpoints: ["near:7400"],
      token: "secret",
      flags: ["--tls-ca", "--token"],
    };
    const bare = { token: undefined, tls: undefined, timeoutMs: 9_000, reserved };
    expect(readGlobalOptions({ endpoints: "far" }, env)).toMatchObject(bare);
    expect(readGlobalOptions({ endpoints: "near,far" }, env)).toMatchObject(bare);
    expect(readGlobalOptions({}, { ...env, QUORATE_ENDPOINTS: "far" })).toMatchObject(bare);
    expect(readGlobalOptions({ endpoints: "far", token: "mine" }, env)).toMatchObject({
      token: "mine",
      tls: undefined,
      reserved: { flags: ["--tls-ca"] },
    });
  });

  it("uses a context's token only for its endpoints (localhost matches 127.0.0.1), or everywhere if it lists none", async () => {
    await writeContexts(env, { current: "me", contexts: { me: { token: "secret" } } });
    expect(readGlobalOptions({}, { ...env, QUORATE_ENDPOINTS: "far" }).token).toBe("secret");
    await writeContexts(env, {
      current: "me",
      contexts: { me: { token: "secret", endpoints: "127.0.0.1:1" } },
    });
    expect(readGlobalOptions({ endpoints: "localhost:1" }, env).token).toBe("secret");
    expect(readGlobalOptions({ endpoints: "localhost:2" }, env).token).toBeUndefined();
  });

  it("names the context that has an invalid setting, and rejects a malformed contexts file", async () => {
    await writeContexts(env, { current: "near", contexts: { near: { timeout: "soon" } } });
    expect(() => readGlobalOptions({}, env)).toThrow(/--timeout.*\(from the context near\)$/);
    writeFileSync(join(directory, "contexts.json"), "[");
    expect(() => readGlobalOptions({}, env)).toThrow(/contexts\.json is not a valid contexts file/);
  });
});

describe("whole numbers", () => {
  it("parses whole numbers", () => {
    expect(wholeNumber("revision", "42", 1)).toBe(42);
    expect(wholeNumber("revision", undefined, 1)).toBeUndefined();
  });

  it.each(["", "0", "-1", "1.5", "1e3", "0x10", "9007199254740993", "abc"])(
    'rejects the invalid argument "%s"',
    (text) => {
      expect(() => wholeNumber("revision", text, 1)).toThrow(/--revision/);
    },
  );

  it("names an invalid positional argument as the help does", () => {
    expect(() => wholeNumber("ID", "abc", 1)).toThrow(/^ID: "abc"/);
    expect(() => parseDurationMs("TTL", "soon")).toThrow(/^TTL: "soon"/);
  });
});
