import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pino } from "pino";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { eventuallyPasses } from "../../../../test/eventually.ts";
import { bounds } from "../../bounds.ts";
import { operationBounds } from "../bounds.ts";
import { IssuedTokens } from "./issued-tokens.ts";
import { type SigningKey, signedToken, signingKey } from "./signed-token.test-support.ts";

const logger = pino({ level: "silent" });
const seconds = (fromNow: number): number => Math.floor(Date.now() / 1_000) + fromNow;
const first = signingKey("first");
const second = signingKey("second");

let dir: string;
let server: Server | undefined;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "keys-"));
});
afterEach(() => {
  vi.restoreAllMocks();
  server?.close();
  server = undefined;
  rmSync(dir, { recursive: true });
});

function write(...keys: readonly SigningKey[]): string {
  const path = join(dir, "keys.json");
  writeFileSync(path, JSON.stringify({ keys: keys.map(({ shown }) => shown) }));
  return path;
}

async function issuer(jwtKeys: string): Promise<IssuedTokens> {
  const options = {
    jwtIssuer: "https://login",
    jwtAudience: "quorate",
    jwtUserClaim: "sub",
    jwtClockSkewMs: 30_000,
  };
  return await IssuedTokens.open({ ...options, jwtKeys }, logger);
}

const claims = { iss: "https://login", aud: "quorate", sub: "anna", exp: seconds(60) };

/** Returns the token's user, or the reason why the token was rejected. */
async function userOf(tokens: IssuedTokens, token: string): Promise<string | undefined> {
  return await tokens.check(token).then(
    () => tokens.known(token)?.user,
    (error: Error) => error.message,
  );
}

describe("a token of an issuer", () => {
  it("a JWT authenticates its user until it expires, allowing for clock skew", async () => {
    const tokens = await issuer(write(first));
    const token = signedToken(first, claims);
    expect(tokens.known(token)).toBeUndefined();
    expect(await userOf(tokens, token)).toBe("anna");
    expect(await userOf(tokens, signedToken(first, { ...claims, exp: seconds(-20) }))).toBe("anna");
    expect(await userOf(tokens, signedToken(first, { ...claims, aud: ["others", "quorate"] }))).toBe("anna");
    vi.spyOn(Date, "now").mockReturnValue((claims.exp + 31) * 1_000);
    expect(tokens.known(token)).toBeUndefined();
  });

  it.each([
    ["that has expired", { exp: seconds(-40) }, /^invalid token: it has expired$/],
    ["without an expiry", { exp: undefined }, /invalid token: .*"exp"/],
    ["that is not valid yet", { nbf: seconds(60) }, /invalid token: .*"nbf"/],
    ["of another issuer", { iss: "https://evil" }, /invalid token: .*"iss"/],
    ["for another audience", { aud: "shop" }, /invalid token: .*"aud"/],
    ["without an audience", { aud: undefined }, /invalid token: .*"aud"/],
    ["without a subject", { sub: undefined }, /invalid token: .*"sub"/],
    ["whose subject is not a string", { sub: 5 }, /invalid token: /],
  ])("rejects a JWT %s", async (_, change, why) => {
    const tokens = await issuer(write(first));
    expect(await userOf(tokens, signedToken(first, { ...claims, ...change }))).toMatch(why);
  });

  it("accepts only JWTs signed with the issuer's own key", async () => {
    const tokens = await issuer(write(first));
    for (const alg of ["none", "HS256"] as const) {
      expect(await userOf(tokens, signedToken(first, claims, alg))).toMatch(/^invalid token: .*alg/i);
    }
    const forger = { ...signingKey("first"), shown: first.shown };
    expect(await userOf(tokens, signedToken(forger, claims))).toMatch(/^invalid token: signature/);
    expect(await userOf(tokens, `${signedToken(first, claims)}A`)).toMatch(/^invalid token/);
    expect(await userOf(tokens, "a.b.c")).toMatch(/^invalid token/);
  });
});

describe("the keys of an issuer", () => {
  it("reloads issuer keys when their file changes, and keeps the old ones if it has none", async () => {
    vi.spyOn(bounds, "certificatesPollMs", "get").mockReturnValue(0);
    const tokens = await issuer(write(first));
    expect(await userOf(tokens, signedToken(second, claims))).toMatch(/no applicable key/);
    write(second, first);
    expect(await userOf(tokens, signedToken(second, claims))).toBe("anna");
    writeFileSync(join(dir, "keys.json"), "{");
    expect(await userOf(tokens, signedToken(first, claims))).toBe("anna");
    write(second);
    expect(await userOf(tokens, signedToken(first, claims))).toMatch(/no applicable key/);
    await expect(issuer(join(dir, "none.json"))).rejects.toThrow(/--jwt-keys: .*ENOENT/);
  });

  it.each(["utf8", "utf16le"] as const)(
    "reads an issuer key file with a byte-order mark, in %s",
    async (encoding) => {
      const file = write(first);
      writeFileSync(file, `\uFEFF${readFileSync(file, "utf8")}`, encoding);
      expect(await userOf(await issuer(file), signedToken(first, claims))).toBe("anna");
    },
  );

  it("revoking an issuer key ends the streams opened with its tokens", async () => {
    vi.spyOn(bounds, "certificatesPollMs", "get").mockReturnValue(0);
    vi.spyOn(operationBounds, "issuerKeysMissingKeyPollMs", "get").mockReturnValue(0);
    const tokens = await issuer(write(first, second));
    const isStillValid = [first, second].map((key) =>
      tokens.trackValidity(signedToken(key, claims), { user: "anna", expiresMs: claims.exp * 1_000 }),
    );
    const looked = async (): Promise<boolean[]> => {
      for (const look of isStillValid) look();
      await eventuallyPasses(() => expect(isStillValid[0]?.()).toBe(false));
      return isStillValid.map((look) => look());
    };
    expect(isStillValid.map((look) => look())).toEqual([true, true]);
    write(second);
    expect(await looked()).toEqual([false, true]);
    writeFileSync(join(dir, "keys.json"), "{");
    expect(await looked()).toEqual([false, true]);
  });
});

describe("the keys at a URL", () => {
  let keys: SigningKey[];
  let asked: number;
  let nowMs: number;
  let tokens: IssuedTokens;
  const verdictOn = (key) =>
    tokens.check(signedToken(key, claims)).then(
      () => "valid",
      ({ code }) => code,
    );

  beforeEach(async () => {
    [keys, asked, nowMs] = [[first], 0, 0];
    vi.spyOn(performance, "now").mockImplementation(() => nowMs);
    server = createServer((request, answer) => {
      asked += 1;
      // As Kubernetes' API server does.
      if (!request.headers.accept.includes("application/jwk-set+json")) answer.writeHead(406);
      answer.end(JSON.stringify({ keys: keys?.map(({ shown }) => shown) }));
    });
    await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
    tokens = await issuer(`http://127.0.0.1:${(server.address() as AddressInfo).port}/keys`);
    const many = Array.from({ length: 20 }, () => verdictOn(first));
    expect(new Set(await Promise.all(many))).toEqual(new Set(["valid"]));
    nowMs += 1;
  });

  it("a token with a new key is not rejected before the keys have been read again", async () => {
    keys = [first, second];
    for (let i = 0; i < 5; i += 1) expect(await verdictOn(second)).toBe("UNAVAILABLE");
    expect(asked).toBe(1);
    nowMs += operationBounds.issuerKeysNewKeyPollMs;
    expect(await verdictOn(second)).toBe("valid");
  });

  it("a key that the issuer does not have is rejected, and does not delay a new one", async () => {
    const retired = signingKey("retired");
    nowMs += operationBounds.issuerKeysNewKeyPollMs;
    expect(await verdictOn(retired)).toBe("UNAUTHENTICATED");
    nowMs += operationBounds.issuerKeysNewKeyPollMs;
    expect(await verdictOn(retired)).toBe("UNAUTHENTICATED");
    expect(asked).toBe(2);
    keys = [second];
    expect(await verdictOn(second)).toBe("valid");
  });

  it("a stream ends with its key, even if another token has just caused a read", async () => {
    const isStillValid = tokens.trackValidity(signedToken(first, claims), {
      user: "anna",
      expiresMs: claims.exp * 1_000,
    });
    keys = [second];
    nowMs += operationBounds.issuerKeysPollMs;
    expect(await verdictOn(second)).toBe("valid");
    nowMs += 1;
    await eventuallyPasses(() => expect(isStillValid()).toBe(false));
  });

  it("while the issuer is down, the known keys stay in use, and no new one is rejected", async () => {
    server.close();
    server.closeAllConnections();
    nowMs += operationBounds.issuerKeysPollMs;
    expect(await verdictOn(second)).toBe("UNAVAILABLE");
    expect(await verdictOn(first)).toBe("valid");
  });

  it("a node that starts while the issuer fails reads the keys soon after it has recovered", async () => {
    keys = undefined;
    tokens = await issuer(`http://127.0.0.1:${(server.address() as AddressInfo).port}/keys`);
    expect(await verdictOn(first)).toBe("UNAVAILABLE");
    keys = [first];
    nowMs += operationBounds.issuerKeysNewKeyPollMs;
    expect(await verdictOn(first)).toBe("valid");
  });

  it.each(["login.example", "127.example.com"])("http://%s is not accepted", async (host) => {
    await expect(issuer(`http://${host}/keys`)).rejects.toThrow(/https URL/);
  });
});
