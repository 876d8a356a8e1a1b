import { request } from "node:http";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import { securedCluster } from "./secured-cluster.ts";

const site = securedCluster();

interface Answer {
  readonly status: number | undefined;
  readonly body: string;
  readonly cookie: string;
}

const page = { "x-quorate-console": "1", "sec-fetch-site": "same-origin" };

/** Sends a request as a browser would, with these headers. */
async function ask(
  name: string,
  body: object | string,
  headers: Readonly<Record<string, string>> = page,
): Promise<Answer> {
  const { httpPort: port } = site.cluster.node(0);
  return await new Promise((resolve, reject) => {
    const options = {
      host: "127.0.0.1",
      port,
      path: `/console/api/${name}`,
      method: "POST",
      headers,
      agent: false,
    };
    request(options, (response) => {
      const cookie = String(response.headers["set-cookie"] ?? "");
      text(response).then((answer) => resolve({ status: response.statusCode, body: answer, cookie }), reject);
    })
      .on("error", reject)
      .end(JSON.stringify(body));
  });
}

describe("the console of a secured cluster", () => {
  it("an unauthenticated request learns only that sign-in is required", async () => {
    expect(await ask("me", {})).toMatchObject({ status: 200, body: '{"secured":true,"signedIn":false}' });
    const calls = [
      "Cluster/status",
      "Cluster/members",
      "KV/list",
      "Auth/listUsers",
      "survey",
      "holdings",
      "search",
    ];
    for (const call of [...calls, "queues", "locks", "jobs", "audit", "nothing"]) {
      const { status, body } = await ask(call, { path: "/" });
      expect([call, status]).toEqual([call, 401]);
      expect(body).not.toMatch(/n1|shop|bank/);
    }
  });

  it("limits an unauthenticated request body to the size of a name and password", async () => {
    expect(await ask("KV/put", "x".repeat(1_000_000))).toMatchObject({ status: 401 });
    const { status, body } = await ask("sign-in", { token: "x".repeat(20_000) });
    expect([status, body]).toEqual([400, expect.stringContaining("16384 bytes")]);
  });

  it("tolerates a malformed cookie", async () => {
    const { cookie } = await ask("sign-in", { token: site.rootToken });
    const damaged = { ...page, cookie: `${cookie.split("=", 1)[0]}=%` };
    expect(await ask("me", {}, damaged)).toMatchObject({ body: '{"secured":true,"signedIn":false}' });
  });

  it("rejects cross-site requests, even with a valid cookie", async () => {
    const { cookie } = await ask("sign-in", { token: site.rootToken });
    expect(cookie).toMatch(/^quorate-\w{16}=\S+; HttpOnly; SameSite=Strict$/);
    const signedIn = { ...page, cookie: cookie.split(";", 1)[0] ?? "" };
    expect((await ask("KV/get", { path: "/bank/vault" }, signedIn)).body).toContain(btoa("gold"));
    const { "x-quorate-console": _, ...bare } = signedIn;
    for (const headers of [bare, { ...signedIn, "sec-fetch-site": "cross-site" }]) {
      expect(await ask("KV/delete", { path: "/bank/vault" }, headers)).toMatchObject({ status: 403 });
    }
    expect((await site.root.get("/bank/vault"))?.text()).toBe("gold");
  });

  it("rejects a malformed request, and a token that is no longer valid", async () => {
    const { cookie } = await ask("sign-in", { token: site.rootToken });
    const signedIn = { ...page, cookie: cookie.split(";", 1)[0] ?? "" };
    expect(await ask("KV/get", [], signedIn)).toMatchObject({ status: 400 });
    expect(await ask("KV/get", { path: 7 }, signedIn)).toMatchObject({ status: 400 });
    expect(await ask("Auth/save", {}, signedIn)).toMatchObject({ status: 400 });
    expect(await ask("KV/put", { path: "/x", value: "A".repeat(4_000_000) }, signedIn)).toMatchObject({
      status: 400,
    });
    const { secret, id } = await site.root.auth.createToken("reader");
    const reader = {
      ...page,
      cookie: (await ask("sign-in", { token: secret })).cookie.split(";", 1)[0] ?? "",
    };
    expect(await ask("KV/get", { path: "/shop/orders" }, reader)).toMatchObject({ status: 200 });
    await site.root.auth.deleteToken(id);
    expect(await ask("KV/get", { path: "/shop/orders" }, reader)).toMatchObject({ status: 401 });
  });
});
