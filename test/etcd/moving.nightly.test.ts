import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { connect, type Quorate } from "#sdk";
import { CliProcess, cliProcess } from "../cli/cli-run.ts";
import { CertificateFolder } from "../cluster/certificate-folder.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { EtcdClient } from "./etcd-client.ts";
import { type Source, startSource } from "./move-source.ts";

const bytes = (text: string): Uint8Array => Buffer.from(text, "latin1");

let source: Source;
let cluster: LocalCluster;
let etcd: EtcdClient;
let quorate: Quorate;

beforeEach(async () => {
  [source, cluster] = await Promise.all([
    startSource(),
    LocalCluster.start({ nodes: 1, defaultTimeouts: true }),
  ]);
  etcd = new EtcdClient(source.endpoint);
  quorate = await connect(cluster.endpoints);
});

afterEach(async () => {
  etcd?.close();
  await quorate?.close();
  await cluster?.[Symbol.asyncDispose]();
  await source?.[Symbol.asyncDispose]();
});

const put = (key: string, value: string, lease = 0n) =>
  etcd.call("put", { key: bytes(key), value: bytes(value), lease });
const del = (key: string) => etcd.call("deleteRange", { key: bytes(key) });

/** Every key in the cluster except the mirror's saved position. */
async function keysHere(): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for await (const entry of quorate.walk("etcd:")) found[entry.path] = entry.text();
  delete found["etcd:quorate-mirror"];
  return found;
}

async function keysInEtcd(): Promise<Record<string, string>> {
  const { kvs } = await etcd.call("range", { key: bytes("\0"), rangeEnd: bytes("\0") });
  const found = kvs.map(({ key, value }) => [
    Buffer.from(key).toString("latin1"),
    Buffer.from(value).toString("latin1"),
  ]);
  return Object.fromEntries(found.filter(([key]) => key !== "quorate-mirror"));
}

describe("quorate import etcd", () => {
  it("`import etcd` copies keys during concurrent writes, applies changes until the cut-over, and verifies the copy", async () => {
    const { ID } = await etcd.call("leaseGrant", { TTL: 600n });
    for (let at = 0; at < 3_000; at += 100) {
      const puts = Array.from({ length: 100 }, (_, index) => ({
        request: {
          case: "requestPut" as const,
          value: { key: bytes(`/many/${at + index}`), value: bytes(`${at}`) },
        },
      }));
      await etcd.call("txn", { success: puts });
    }
    await put("foo\xff", "no path");
    await put("/leased", "1", ID);
    let writes = 0;
    const writing = new AbortController();
    const writer = (async () => {
      for (; !writing.signal.aborted; writes += 1) {
        await put(`/many/${writes % 3_000}`, `new ${writes}`);
        await del(`/many/${(writes * 7 + 3) % 3_000}`);
      }
    })();
    await using running = new CliProcess(
      ["import", "etcd", "--from", source.endpoint, "-o", "json"],
      cluster,
    );
    await running.complains(/Following: to cut over/);
    await put("/leased", "2", ID);
    await eventually(async () => (await quorate.get("/leased"))?.text() === "2", "the change to be followed");
    expect((await quorate.get("/leased"))?.lease).not.toBe(0);
    writing.abort();
    await writer;
    const revision = Number((await put("/last", "1")).header?.revision);
    running.signal("SIGINT");
    const { code, stdout, stderr } = await running.end();
    expect([code, stderr]).toEqual([0, expect.stringContaining("Following")]);
    const there = await keysInEtcd();
    expect(JSON.parse(stdout)).toMatchObject({ keys: Object.keys(there).length, surplus: 0 });
    const { "etcd:foo%ff": strange, ...others } = await keysHere();
    expect({ ...others, "foo\xff": strange }).toEqual(there);
    expect((await quorate.list("/")).revision).toBeGreaterThan(revision);
  });

  it("`import etcd` explains its errors and how to fix them", async () => {
    const nowhere = await cliProcess(["import", "etcd", "--from", "x y"], cluster);
    expect(nowhere).toMatchObject({ code: 2, stderr: expect.stringContaining("write host:port") });
    const native = await cliProcess(["import", "etcd", "--from", cluster.endpoints.join()], cluster);
    expect(native).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("does not serve the etcd v3 API"),
    });
    await quorate.put("/mine", "1");
    const taken = await cliProcess(["import", "etcd", "--from", source.endpoint], cluster);
    expect(taken).toMatchObject({ code: 1, stderr: expect.stringContaining("such as /mine; --force") });
    await put("/a/x", "1");
    await put("/b", "1");
    // Without --from, --endpoints refers to the source etcd.
    const below = ["import", "etcd", "/a", "--endpoints", `http://${source.endpoint}`, "--until-caught-up"];
    expect(await cliProcess(below, cluster)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("1 key verified"),
    });
    expect(await keysHere()).toEqual({ "/a/x": "1", "/mine": "1" });
  });

  it.each([
    ["/a/", ["/a/x"]],
    ["/", ["/a/x", "/ab"]],
    ["plain/", ["etcd:plain/x"]],
    ["etcd:plain", ["etcd:plain/x"]],
  ])("`import etcd` copies only the keys below %s", async (below, names) => {
    for (const key of ["/a/x", "/ab", "plain/x", "plainer"]) await put(key, "1");
    const end = await cliProcess(
      ["import", "etcd", below, "--from", source.endpoint, "--until-caught-up", "-o", "json"],
      cluster,
    );
    expect([end.code, end.stderr]).toEqual([0, ""]);
    expect(JSON.parse(end.stdout)).toMatchObject({ keys: names.length, surplus: 0 });
    expect(Object.keys(await keysHere())).toEqual(names);
  });

  // Only Linux has more than one loopback address.
  it.runIf(process.platform === "linux")(
    "connects over TLS without a warning, and verifies the certificate's host name",
    async () => {
      using folder = await CertificateFolder.make(["n1"], ["ann"]);
      const port = await unusedPort();
      const flags = [...folder.flagsOf("n1"), "--etcd-listen", `127.0.0.2:${port}`];
      await using _secured = await LocalCluster.start({
        nodes: 1,
        flags,
        tls: folder.clientTls("ann"),
        defaultTimeouts: true,
      });
      const env = {
        ETCDCTL_CACERT: folder.file("ca.crt"),
        ETCDCTL_CERT: folder.file("client-ann.crt"),
        ETCDCTL_KEY: folder.file("client-ann.key"),
      };
      const line = ["import", "etcd", "--from", `https://127.0.0.2:${port}`, "--until-caught-up"];
      const copy = () => cliProcess(line, { endpoints: cluster.endpoints, env });
      const { code, stderr } = await copy();
      expect([code, stderr]).toEqual([3, expect.stringContaining("does not match certificate")]);
      expect(stderr).not.toMatch(/Resolution note|Warning/);
      await folder.issueNode("n1", "--force", "--host", "127.0.0.2");
      await eventually(async () => (await copy()).code === 1, "the new certificate");
      expect((await copy()).stderr).toContain("etcd requires client certificates and this cluster does not");
      await using guarded = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
      await using anybody = await guarded.connect({ session: false });
      const { token } = await anybody.auth.enable();
      const asRoot = { endpoints: guarded.endpoints, env: { ...env, QUORATE_TOKEN: token } };
      expect(await cliProcess(line, asRoot)).toMatchObject({ code: 0 });
    },
  );

  it("both import and mirror refuse to copy a cluster into itself", async () => {
    await using own = await LocalCluster.start({ nodes: 1, etcd: true, defaultTimeouts: true });
    const from = own.etcdEndpoint(0);
    for (const command of [["import", "etcd", "--until-caught-up"], ["mirror"]]) {
      expect(await cliProcess([...command, "--from", from, "--force"], own)).toMatchObject({
        code: 2,
        stderr: expect.stringContaining("both sides are the same cluster"),
      });
    }
    // A different cluster whose member has the same name.
    expect(await cliProcess(["import", "etcd", "--from", from, "--until-caught-up"], cluster)).toMatchObject({
      code: 0,
    });
  });
});

describe("quorate mirror", () => {
  it("the mirror copies a backlog that reaches etcd's request size limit", async () => {
    const start = () => new CliProcess(["mirror", "--from", source.endpoint], cluster);
    {
      await using running = start();
      await running.complains(/mirroring both ways/);
      running.signal("SIGINT");
      await running.end();
    }
    await Promise.all(
      Array.from({ length: 130 }, (_, at) => quorate.put(`/docs/${1_000 + at}`, "x".repeat(13_090))),
    );
    await using again = start();
    await eventually(async () => Object.keys(await keysInEtcd()).length === 130, "the backlog");
    again.signal("SIGINT");
    expect(await again.end()).toMatchObject({ code: 0 });
  });

  it("a mirror that starts from scratch reports keys that exist only in Quorate, and mirrors them once they are written", async () => {
    await put("app/both", "there");
    await quorate.put("etcd:app/both", "here");
    await quorate.put("etcd:app/mine", "1");
    await quorate.put("etcd:app/quorate-mirror", "{}");
    await using running = new CliProcess(["mirror", "app/", "--from", source.endpoint, "--force"], cluster);
    await running.complains(
      /in this cluster but not in etcd: 1 key \(etcd:app\/mine\)[\s\S]*mirroring both ways/,
    );
    expect((await quorate.get("etcd:app/both"))?.text()).toBe("there");
    await quorate.put("etcd:app/mine", "2");
    await eventually(async () => (await keysInEtcd())["app/mine"] === "2", "the key in etcd");
  });

  it("the mirror removes its copies of leased keys on exit, recreates them on restart, and never deletes the originals", async () => {
    const { ID } = await etcd.call("leaseGrant", { TTL: 600n });
    for (const name of ["kept", "released"]) await put(`/there/${name}`, "1", ID);
    const { header } = await put("/plain", "1");
    const start = () => new CliProcess(["mirror", "--from", source.endpoint], cluster);
    const paths = (keys: object): string =>
      Object.keys(keys)
        .filter((key) => key.startsWith("/"))
        .join(" ");
    const bothSides = async (): Promise<string[]> => [paths(await keysInEtcd()), paths(await keysHere())];
    const bothHave = (keys: string): Promise<unknown> =>
      eventually(async () => (await bothSides()).every((found) => found === keys), keys);
    {
      await using running = start();
      await running.complains(/mirroring both ways/);
      expect((await quorate.get("/plain"))?.modRevision).toBeGreaterThan(
        Number(header?.revision) + 1_000_000,
      );
      await put("/there/later", "1", ID);
      for (const name of ["kept", "settled"]) await quorate.put(`/here/${name}`, "1", { lease: "session" });
      await bothHave("/here/kept /here/settled /plain /there/kept /there/later /there/released");

      // Revoke the running mirror's leases, as if they had expired during a long pause.
      await quorate.revokeLease((await quorate.get("/there/kept"))?.lease ?? 0);
      const { kvs } = await etcd.call("range", { key: bytes("/here/kept") });
      await etcd.call("leaseRevoke", { ID: kvs[0]?.lease ?? 0n });
      await bothHave("/here/kept /here/settled /plain /there/kept /there/later /there/released");

      // When an application deletes a mirrored copy, the original is deleted too.
      await quorate.delete("/there/later");
      await bothHave("/here/kept /here/settled /plain /there/kept /there/released");
      running.signal("SIGINT");
      expect(await running.end()).toMatchObject({ code: 0 });
    }
    expect(await bothSides()).toEqual([
      "/plain /there/kept /there/released",
      "/here/kept /here/settled /plain",
    ]);
    await del("/there/released");
    await quorate.put("/here/settled", "without a lease");
    await using again = start();
    await again.complains(/resuming where the mirror stopped/);
    await bothHave("/here/kept /here/settled /plain /there/kept");
    again.signal("SIGINT");
    expect(await again.end()).toMatchObject({ code: 0 });
    expect(await bothSides()).toEqual([
      "/here/settled /plain /there/kept",
      "/here/kept /here/settled /plain",
    ]);
  });

  it("the mirror keeps both sides equal under writes to either, including after downtime", async () => {
    await put("/app/a", "1");
    await put("plain", "1");
    const start = () => new CliProcess(["mirror", "--from", source.endpoint, "-o", "json"], cluster);
    const same = async (): Promise<boolean> => {
      const { plain, ...there } = await keysInEtcd();
      const { "etcd:plain": named, ...here } = await keysHere();
      return plain === named && JSON.stringify(there) === JSON.stringify(here);
    };
    {
      await using running = start();
      await running.complains(/mirroring both ways/);
      await quorate.put("/app/b", "2");
      await put("/app/c", "3");
      await quorate.delete("/app/a");
      await eventually(
        async () => Object.keys(await keysInEtcd()).length === 3 && (await same()),
        "the same keys",
      );
      // Write to the same keys in etcd and Quorate concurrently.
      for (let round = 0; round < 100; round += 1) {
        const key = `/both/${round % 5}`;
        await Promise.all([put(key, `etcd ${round}`), quorate.put(key, `here ${round}`)]);
      }
      await put("/app/c", "last");
      await eventually(
        async () => (await quorate.get("/app/c"))?.text() === "last" && (await same()),
        "one winner",
      );
      const { revision } = await quorate.list("/");
      await sleep(1_000);
      // Changes are not mirrored back and forth endlessly.
      expect((await quorate.list("/")).revision).toBeLessThanOrEqual(revision + 2);
      running.signal("SIGINT");
      expect(await running.end()).toMatchObject({ code: 0 });
    }
    await put("/away/etcd", "1");
    await quorate.put("/away/here", "1");
    await quorate.delete("/app/b");
    await using again = start();
    await again.complains(/resuming where the mirror stopped/);
    await eventually(
      async () => (await keysInEtcd())["/away/here"] === "1" && (await same()),
      "what was missed",
    );
    expect(Object.keys(await keysHere())).not.toContain("/app/b");
    again.signal("SIGTERM");
    expect(await again.end()).toMatchObject({ code: 0 });
  });
});
