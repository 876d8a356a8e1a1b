import { describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { openBrowser, program } from "./open-console.ts";

const start = (mode: string): Promise<LocalCluster> =>
  LocalCluster.start({ nodes: 1, flags: ["--console", mode] });
const addressOf = (cluster: LocalCluster): string => `http://127.0.0.1:${cluster.node(0).httpPort}`;

function post(cluster: LocalCluster, call: string, request: object = {}): Promise<Response> {
  return fetch(`${addressOf(cluster)}/console/api/${call}`, {
    method: "POST",
    headers: { "x-quorate-console": "1" },
    body: JSON.stringify(request),
  });
}

it("--console off leaves only probes and metrics", async () => {
  await using cluster = await start("off");
  const statusOf = async (path: string): Promise<number> =>
    (await fetch(`${addressOf(cluster)}${path}`)).status;
  expect(await Promise.all(["/livez", "/metrics", "/"].map(statusOf))).toEqual([200, 200, 404]);
  for (const call of ["me", "KV/get", "KV/put"])
    expect((await post(cluster, call, { path: "/a" })).status).toBe(404);
});

it("--console read-only reads, and rejects every change", async () => {
  await using cluster = await start("read-only");
  await using quorate = await cluster.connect();
  await quorate.put("/a", "1");
  expect(await (await post(cluster, "KV/get", { path: "/a" })).json()).toMatchObject({
    entry: { value: btoa("1") },
  });
  const changes = {
    KV: ["put", "delete", "txn"],
    Lease: ["grant", "revoke"],
    Space: ["setQuota"],
    Cluster: ["addMember", "promoteMember", "removeMember", "replaceMember", "transferLeadership"],
    Auth: ["setPassword", "setUser", "deleteUser", "setRole", "deleteRole", "createToken", "deleteToken"],
  };
  for (const [service, names] of Object.entries(changes)) {
    for (const name of names) {
      const response = await post(cluster, `${service}/${name}`, { path: "/a" });
      expect([name, response.status, await response.text()]).toEqual([
        name,
        403,
        expect.stringContaining("--console read-only"),
      ]);
    }
  }
  expect((await post(cluster, "publish", { path: "/c", edits: [{ path: "/c/a", text: "1" }] })).status).toBe(
    403,
  );
  expect((await quorate.get("/a"))?.text()).toBe("1");
});

describe.runIf(program !== undefined)("the page of a read-only console", () => {
  const browser = openBrowser();

  it("a read-only console is labelled as such, and hides editing controls", async () => {
    await using cluster = await start("read-only");
    await using quorate = await cluster.connect();
    await quorate.put("/a", "its value");
    const page = await browser.open(`${addressOf(cluster)}/#/keys/a`);
    await page.getByText("This console is read-only").waitFor();
    await page.getByText("its value").waitFor();
    expect(await page.getByRole("button", { name: /^(?:Edit|Delete|New key)/ }).count()).toBe(0);
    await page.close();
  });
});
