import { generateKeyPairSync, sign } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Unauthenticated } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });

/** Creates a token like those issued by an OpenID Connect provider. */
function tokenOf(user: string, secondsLeft: number): string {
  const exp = Math.floor(Date.now() / 1_000) + secondsLeft;
  const parts = [
    { alg: "RS256", kid: "k" },
    { iss: "https://login.example", aud: "quorate", client_id: user, exp },
  ];
  const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${sign("sha256", Buffer.from(text), privateKey).toString("base64url")}`;
}

it("an OIDC issuer's tokens authenticate users, and streams survive a token refresh", async () => {
  const dir = mkdtempSync(join(tmpdir(), "issuer-"));
  try {
    const keys = join(dir, "keys.json");
    writeFileSync(keys, JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), kid: "k" }] }));
    const flags = [
      ...["--jwt-issuer", "https://login.example", "--jwt-audience", "quorate", "--jwt-keys", keys],
      ...["--jwt-user-claim", "client_id", "--jwt-clock-skew-ms", "0"],
    ];
    await using cluster = await LocalCluster.start({ nodes: 1, flags });
    await using anybody = await cluster.connect({ session: false });
    await using root = await cluster.connect({ token: (await anybody.auth.enable()).token });
    await expect(cluster.connect({ token: tokenOf("shop", 60) })).rejects.toThrow(/its user does not exist/);
    await root.auth.setUser("shop", ["administrator"]);
    const expiriesMs: number[] = [];
    await using shop = await cluster.connect({
      token: async () => {
        expiriesMs.push(Date.now() + 3_000);
        return tokenOf("shop", 3);
      },
    });
    expect(await shop.auth.whoAmI()).toMatchObject({ user: "shop" });
    await shop.put("/held", "", { lease: "session" });
    await using watch = shop.watch("/x", { fromRevision: 1 });
    await shop.put("/x", "0");
    expect((await watch.next()).value?.entry?.text()).toBe("0");
    // Keep running until the current token and the next have expired.
    const next = expiriesMs.length;
    let i = 0;
    await eventually(async () => {
      const hasExpired = Date.now() > expiriesMs[next];
      i += 1;
      await shop.put("/x", `${i}`);
      expect((await watch.next()).value?.entry?.text()).toBe(`${i}`);
      return hasExpired;
    }, "a refreshed token to expire");
    expect(await root.get("/held")).toBeDefined();

    const ended = cluster.connect({ token: tokenOf("shop", -1) });
    await expect(ended).rejects.toThrow(Unauthenticated);
    await expect(ended).rejects.toThrow("invalid token: it has expired");
  } finally {
    rmSync(dir, { recursive: true });
  }
});
