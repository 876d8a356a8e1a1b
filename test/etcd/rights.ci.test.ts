import { type IncomingMessage, request } from "node:http";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const key = (text: string) => ({ key: base64(text) });
const below = (directory: string) => ({ key: base64(`${directory}/`), range_end: base64(`${directory}0`) });

let cluster: LocalCluster;
let url = "";
let root = "";
let ann = "";

interface Answer {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

async function post(path: string, body: object, token = ""): Promise<Answer> {
  const headers = token === "" ? {} : { authorization: token };
  const response = await fetch(`${url}/v3${path}`, { method: "POST", headers, body: JSON.stringify(body) });
  return { status: response.status, body: (await response.json()) as Answer["body"] };
}

async function login(name: string): Promise<string> {
  const { body } = await post("/auth/authenticate", { name, password: `${name}-secret` });
  return String(body.token);
}

/** Ann may read and write below /app, and nothing else. */
beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, etcd: true });
  url = `http://${cluster.etcdEndpoint(0)}`;
  const made = [
    await post("/auth/role/add", { name: "root" }),
    await post("/auth/role/add", { name: "app" }),
    await post("/auth/role/grant", { name: "app", perm: { permType: "READWRITE", ...below("/app") } }),
    await post("/auth/user/add", { name: "root", password: "root-secret" }),
    await post("/auth/user/add", { name: "ann", password: "ann-secret" }),
    await post("/auth/user/grant", { user: "root", role: "root" }),
    await post("/auth/user/grant", { user: "ann", role: "app" }),
    await post("/auth/enable", {}),
  ];
  expect(made.map(({ status }) => status)).toEqual(made.map(() => 200));
  [root, ann] = [await login("root"), await login("ann")];
});

afterAll(() => cluster?.[Symbol.asyncDispose]());

describe("while authentication is on", () => {
  it("a call without a token, or with a wrong one, is refused", async () => {
    for (const path of [
      "/kv/range",
      "/cluster/member/list",
      "/maintenance/alarm",
      "/lease/leases",
      "/lease/grant",
    ]) {
      const nobody = { status: 400, body: { code: 3, message: "etcdserver: user name is empty" } };
      expect(await post(path, key("/app/x"))).toMatchObject(nobody);
      expect((await post(path, key("/app/x"), "nonsense")).status).toBe(401);
    }
    const unnamed = await post("/auth/authenticate", { name: "", password: "" });
    expect(unnamed.body.message).toBe("etcdserver: authentication failed, invalid user ID or password");
  });

  it("a user can perform only the operations that their role permits", async () => {
    const put = { ...key("/app/x"), value: base64("1") };
    expect((await post("/kv/put", put, ann)).status).toBe(200);
    expect((await post("/kv/range", below("/app"), ann)).body).toMatchObject({ count: "1" });
    const prefix = { key: base64("/app/x"), range_end: base64("/app/y") };
    expect((await post("/kv/range", prefix, ann)).body).toMatchObject({ count: "1" });
    expect((await post("/kv/deleterange", prefix, ann)).body).toMatchObject({ deleted: "1" });
    const refused: readonly (readonly [string, object])[] = [
      ["/kv/range", key("/other")],
      ["/kv/range", { key: base64("/app/"), range_end: base64("\0") }],
      ["/kv/range", { ...key("/app/x"), range_end: base64("/b") }],
      ["/kv/put", { ...put, ...key("/other") }],
      ["/kv/deleterange", { key: base64("\0"), range_end: base64("\0") }],
      ["/kv/compaction", { revision: 2 }],
      ["/auth/user/list", {}],
      ["/maintenance/defragment", {}],
    ];
    for (const [path, body] of refused) {
      expect([path, await post(path, body, ann)]).toMatchObject([path, { status: 403, body: { code: 7 } }]);
    }
  });

  it("a transaction is denied for a nested operation, even in a branch that would not run", async () => {
    const inner = { request_txn: { failure: [{ request_range: key("/other") }] } };
    const txn = { success: [{ request_put: { ...key("/app/y") } }, inner] };
    expect((await post("/kv/txn", txn, ann)).status).toBe(403);
    expect((await post("/kv/range", key("/app/y"), ann)).body.count).toBeUndefined();
  });

  it("a lease can be used by any user with permission on all of its keys", async () => {
    const { ID } = (await post("/lease/grant", { TTL: 100 }, root)).body;
    await post("/kv/put", { ...key("/app/first"), lease: ID }, root);
    await using native = await cluster.connect({ token: ann });
    await native.put("/app/second", "", { lease: Number(ID) });
    expect((await post("/kv/put", { ...key("/app/third"), lease: ID }, ann)).status).toBe(200);
    expect((await post("/lease/timetolive", { ID, keys: true }, ann)).body.keys).toHaveLength(3);
    expect((await post("/lease/keepalive", { ID }, ann)).body).toMatchObject({ result: { TTL: "100" } });
    expect((await post("/lease/revoke", { ID }, ann)).status).toBe(200);
  });

  it("another user's native session is not accessible through the etcd API", async () => {
    await using native = await cluster.connect({ token: root });
    await native.put("/app/held", "", { lease: "session" });
    const { kvs } = (await post("/kv/range", key("/app/held"), ann)).body;
    const ID = (kvs as { lease: string }[])[0]?.lease;
    for (const path of ["/lease/revoke", "/lease/timetolive"])
      expect((await post(path, { ID }, ann)).status).toBe(403);
    expect((await post("/kv/put", { ...key("/app/z"), lease: ID }, ann)).status).toBe(403);
  });

  it("a user cannot list, use or revoke a lease with a key that they may not write", async () => {
    const { body } = await post("/lease/grant", { TTL: 100 }, root);
    const { ID } = body;
    await post("/kv/put", { ...key("/other"), lease: ID }, root);
    expect((await post("/lease/timetolive", { ID }, ann)).status).toBe(200);
    expect((await post("/lease/keepalive", { ID }, ann)).body).toMatchObject({ error: { code: 7 } });
    expect((await post("/lease/leases", {}, ann)).body.leases).toBeUndefined();
    for (const path of ["/lease/revoke", "/lease/timetolive"])
      expect((await post(path, { ID, keys: true }, ann)).status).toBe(403);
    expect((await post("/kv/put", { ...key("/app/z"), lease: ID }, ann)).status).toBe(403);
    expect((await post("/lease/revoke", { ID }, root)).status).toBe(200);
  });

  it("a denied watch reports the reason, and other watches on its stream continue", async () => {
    const abort = new AbortController();
    const requests = [{ create_request: key("/other") }, { create_request: below("/app") }];
    const response = await fetch(`${url}/v3/watch`, {
      method: "POST",
      headers: { authorization: ann },
      body: requests.map((request) => JSON.stringify(request)).join("\n"),
      signal: abort.signal,
    });
    let text = "";
    let hasPut = false;
    for await (const chunk of response.body ?? []) {
      text += Buffer.from(chunk).toString();
      const lines = text.split("\n").length - 1;
      if (lines >= 2 && !hasPut) {
        hasPut = true;
        await post("/kv/put", { ...key("/app/w"), value: base64("1") }, root);
      }
      if (lines >= 3) break;
    }
    abort.abort();
    const [denied, created, events] = text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line).result);
    const cancel_reason = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
    expect(denied).toMatchObject({ watch_id: "-1", created: true, canceled: true, cancel_reason });
    expect(created).toMatchObject({ created: true });
    expect(events).toMatchObject({ events: [{ kv: key("/app/w") }] });
  });
});

describe("users and roles", () => {
  const admin = async (path: string, body: object) => (await post(`/auth/${path}`, body, root)).body;
  const grant = (name: string, range: object) =>
    admin("role/grant", { name, perm: { permType: "WRITE", ...range } });
  const numbers = [0, 1, 2, 3, 4, 5, 6, 7];

  it("concurrent grants and revocations are all applied", async () => {
    await Promise.all(numbers.map((at) => admin("role/add", { name: `r${at}` })));
    await admin("user/add", { name: "many", options: { no_password: true } });
    await grant("r0", key("/old"));
    await admin("user/grant", { user: "many", role: "app" });
    await Promise.all([
      admin("role/revoke", { role: "r0", ...key("/old") }),
      admin("user/revoke", { name: "many", role: "app" }),
      ...numbers.toReversed().map((at) => grant("r0", key(`/k${at}`))),
      ...numbers.toReversed().map((at) => admin("user/grant", { user: "many", role: `r${at}` })),
    ]);
    expect((await admin("role/get", { role: "r0" })).perm).toMatchObject(numbers.map((at) => key(`/k${at}`)));
    expect((await admin("user/get", { name: "many" })).roles).toEqual(numbers.map((at) => `r${at}`));
  });

  it("a recreated role is not assigned to the deleted role's users", async () => {
    await admin("role/add", { name: "passing" });
    await admin("user/grant", { user: "ann", role: "passing" });
    await admin("role/delete", { role: "passing" });
    await admin("role/add", { name: "passing" });
    await grant("passing", key("/theirs"));
    expect((await post("/kv/put", key("/theirs"), ann)).status).toBe(403);
    expect((await admin("user/get", { name: "ann" })).roles).toEqual(["app"]);
  });

  it("a permission is reported as it was granted", async () => {
    await admin("role/add", { name: "wide" });
    const all = { ...key("\0"), range_end: base64("\0") };
    await grant("wide", all);
    await grant("wide", below("plain"));
    await grant("wide", below(""));
    expect((await admin("role/get", { role: "wide" })).perm).toMatchObject([all, below(""), below("plain")]);
  });

  it("a permission's prefix need not begin with a slash", async () => {
    await grant("app", below("plain"));
    expect((await post("/kv/put", key("plain/x"), ann)).status).toBe(200);
    expect((await post("/kv/put", key("plainer"), ann)).status).toBe(403);
  });

  it("a user can read only their own account and roles", async () => {
    expect((await post("/auth/user/get", { name: "ann" }, ann)).body.roles).toEqual(["app"]);
    expect((await post("/auth/role/get", { role: "app" }, ann)).body.perm).toContainEqual({
      permType: "READWRITE",
      ...below("/app"),
    });
    for (const name of ["root", "unknown"]) {
      expect((await post("/auth/user/get", { name }, ann)).status).toBe(403);
      expect((await post("/auth/role/get", { role: name }, ann)).status).toBe(403);
    }
  });

  it("the root user cannot lose the root role while authentication is on", async () => {
    for (const path of ["user/delete", "user/revoke", "role/delete"]) {
      expect(await admin(path, { name: "root", role: "root" })).toMatchObject({
        code: 3,
        message: "etcdserver: invalid auth management",
      });
    }
  });
});

describe("the services for locks and elections", () => {
  it("the Lock service grants a lock to one client at a time, and the Election service reports the leader", async () => {
    const lease = async (): Promise<unknown> => (await post("/lease/grant", { TTL: 100 }, root)).body.ID;
    const name = base64("/app/lock");
    const first = await post("/lock/lock", { name, lease: await lease() }, root);
    let isHeld = false;
    const second = post("/lock/lock", { name, lease: await lease() }, root).then((answer) => {
      isHeld = true;
      return answer;
    });
    expect((await post("/kv/range", below("/app/lock"), root)).body.count).toMatch(/[12]/);
    expect(isHeld).toBe(false);
    await post("/lock/unlock", { key: first.body.key }, root);
    expect((await second).status).toBe(200);

    const election = base64("/app/election");
    expect(await post("/election/leader", { name: election }, root)).toMatchObject({
      body: { message: "election: no leader" },
    });
    const { body } = await post(
      "/election/campaign",
      { name: election, lease: await lease(), value: name },
      root,
    );
    const abort = new AbortController();
    const observed = await fetch(`${url}/v3/election/observe`, {
      method: "POST",
      headers: { authorization: root },
      body: JSON.stringify({ name: election }),
      signal: abort.signal,
    });
    expect(
      (await post("/election/proclaim", { leader: body.leader, value: base64("me") }, root)).status,
    ).toBe(200);
    expect((await post("/election/leader", { name: election }, root)).body).toMatchObject({
      kv: { value: base64("me") },
    });
    let text = "";
    for await (const chunk of observed.body ?? []) {
      text += Buffer.from(chunk).toString();
      if (text.includes(base64("me"))) break;
    }
    abort.abort();
    const [leader] = text.split("\n").map((line) => JSON.parse(line || "{}").result);
    expect(leader).toMatchObject({ kv: { value: name } });
    expect((await post("/election/resign", { leader: body.leader }, root)).status).toBe(200);
    expect((await post("/election/proclaim", { leader: body.leader }, root)).body).toMatchObject({
      message: "election: not leader",
    });
    expect((await post("/election/resign", {}, root)).body.message).toBe('"leader" field must be provided');
  });
});

describe("a stream", () => {
  async function user(name: string): Promise<string> {
    await post("/auth/user/add", { name, password: `${name}-secret` }, root);
    await post("/auth/user/grant", { user: name, role: "app" }, root);
    return await login(name);
  }

  /** Opens a stream, calls `revoke` after the first response, and returns the stream's last line. */
  async function lastLine(path: string, body: object, token: string, revoke: () => Promise<unknown>) {
    const call = request(`${url}/v3${path}`, { method: "POST", headers: { authorization: token } });
    // A keepalive stream stays open for as long as its request does.
    if (path === "/lease/keepalive") call.write(`${JSON.stringify(body)}\n`);
    else call.end(JSON.stringify(body));
    const response = await new Promise<IncomingMessage>((resolve) => call.on("response", resolve));
    const lines: string[] = [];
    for await (const line of createInterface(response)) if (lines.push(line) === 1) await revoke();
    call.destroy();
    return JSON.parse(lines.at(-1) ?? "{}");
  }

  const rejected = { error: { code: 16, message: "etcdserver: invalid auth token" } };

  it("a keepalive stream ends when its user is deleted", async () => {
    const token = await user("bob");
    const { ID } = (await post("/lease/grant", { TTL: 100 }, token)).body;
    const remove = () => post("/auth/user/delete", { name: "bob" }, root);
    expect(await lastLine("/lease/keepalive", { ID }, token, remove)).toMatchObject(rejected);
  });

  it("an Observe stream ends when its user's password changes", async () => {
    const token = await user("eve");
    const name = base64("/app/observed");
    await post("/election/campaign", { name }, root);
    const change = () => post("/auth/user/changepw", { name: "eve", password: "another-secret" }, root);
    expect(await lastLine("/election/observe", { name }, token, change)).toMatchObject(rejected);
  });
});
