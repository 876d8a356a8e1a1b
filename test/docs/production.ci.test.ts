import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { connect } from "#sdk";
import { root } from "../cli/cli-run.ts";
import { onFastMachine } from "../cli/doctor-report.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { examplesOf } from "../readme/code-block.ts";
import { Page } from "../runbooks/page.ts";
import { ProductionSite } from "./production-site.ts";

const page = readFileSync(join(root, "docs/production.md"), "utf8");
const production = new Page("production", "docs");
const firstSteps = ["Start the cluster", "Connect an application", "Verify a backup"].flatMap((heading) =>
  production.commands(heading),
);
let site: ProductionSite;
let printedCall = "";

async function succeeds(line: string, machine = "admin"): Promise<string> {
  const { code, stdout, stderr } = await site.run(machine, line);
  const end = onFastMachine(code, stdout);
  expect(end.code, `${line}\n${stdout}${stderr}`).toBe(0);
  return end.output;
}

const adminFile = (path: string) => join(site.dir, "admin", path);
const ca = () => readFileSync(adminFile("cluster/admin/ca.crt"));

function connectShop() {
  return connect(site.localized("10.0.0.1:7400"), {
    token: readFileSync(adminFile("shop-credentials/token"), "utf8"),
    tls: { ca: ca() },
    requestTimeoutMs: 60_000,
    sessionTtlMs: 60_000,
  });
}

function dial(address: string, trusted: Buffer) {
  const [host, port] = site.localized(address).split(":");
  return connectTls({ host, port: Number(port), ca: trusted });
}

beforeAll(async () => {
  const peerPort = await unusedPort();
  site = new ProductionSite(peerPort);
});
beforeEach(({ onTestFailed }) => onTestFailed(() => console.log(site.log)));
afterAll(() => site[Symbol.asyncDispose]());

it("ten commands lead to a secure cluster, an application and a verified backup", async () => {
  expect(firstSteps.filter(({ line }) => !line.includes("scp ")).length).toBeLessThanOrEqual(10);
  for (const { machine, line } of firstSteps) {
    if (line === "quorate doctor") {
      // On a busy machine, a follower may still be catching up.
      await eventuallyPasses(async () =>
        expect(await succeeds(line)).toMatch(/^checked 3 nodes: no problems found$/m),
      );
      continue;
    }
    const output = await succeeds(line, machine);
    if (machine !== "admin") expect(line).toMatch(/^quorate server --config \S+$/);
    if (line.startsWith("quorate credentials")) printedCall = output;
  }
  const report = await site.run("admin", "quorate doctor --output json");
  expect(
    JSON.parse(report.stdout).findings.filter(({ check }) => /port|backup|configuration|console/.test(check)),
  ).toEqual([]);
  await eventually(() => site.log.includes("made a backup"));
  await succeeds('quorate backup verify "$(ls ../n?/n?/data/backups/*.quorate | head -1)"');
});

it("the printed call takes a lock in the application's subtree, and none outside it", async () => {
  const program = site.localized(examplesOf(page, "js")[0]);
  expect(printedCall).toContain("await connect(");
  expect(program).toContain(printedCall);
  writeFileSync(adminFile("app.mjs"), program);
  await succeeds("node app.mjs");
  await using shop = await connectShop();
  expect((await shop.get("/orders/1"))?.text()).toBe("paid");
  await expect(shop.lock("/locks/other")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  await expect(shop.get("/other")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
});

it("no port gives a key to a client without credentials", async () => {
  const get = "quorate get /orders/1 --endpoints 10.0.0.1:7400 --tls-ca cluster/admin/ca.crt";
  expect((await site.run("admin", `QUORATE_CONTEXTS= ${get}`)).stderr).toContain("requires authentication");

  const peer = dial("10.0.0.1:7401", readFileSync(adminFile("cluster/admin/peer-ca.crt")));
  await expect(once(peer, "data")).rejects.toThrow("certificate required");

  const url = site.localized("https://10.0.0.1:7402/console/api/KV/list");
  const options = { method: "POST", headers: { "x-quorate-console": "1" }, ca: ca(), agent: false };
  const [response] = await once(request(url, options).end('{"path": "/orders"}'), "response");
  expect(response.resume().statusCode).toBe(401);
});

it("a client keeps its lock while a fourth node joins and a certificate is renewed", async () => {
  await using shop = await connectShop();
  const lock = await shop.lock("/locks/orders/2");
  const installed = () => new X509Certificate(readFileSync(join(site.dir, "n1/n1/client-cert.pem")));
  const before = installed();
  for (const { line } of new Page("operations", "docs").commands("Adding a node")) await succeeds(line);
  await succeeds("quorate server --config n4/quorate.yaml", "n4");
  for (const { line } of new Page("expired-certificate").commands("Fix")) {
    // These nodes run by hand.
    await succeeds(line.replace("root@10.0.0.$i:/etc/quorate/", "10.0.0.$i:n$i/"));
  }
  expect(installed().serialNumber).not.toBe(before.serialNumber);
  await eventually(async () => {
    const socket = dial("10.0.0.1:7402", ca());
    await once(socket, "secureConnect");
    const { serialNumber } = socket.getPeerCertificate();
    socket.destroy();
    return serialNumber === installed().serialNumber;
  });
  await eventually(async () => (await shop.members()).filter(({ learner }) => !learner).length === 4);
  expect(lock.signal.aborted).toBe(false);
  await shop.put("/orders/2", "paid", { fence: lock });
});

it("a balancer's name is added without a restart, and a node reports an address that its certificate has lost", async () => {
  for (const { line } of new Page("security", "docs").commands("Adding a name")) await succeeds(line);
  const install = () => succeeds("scp cluster/n1/peer-*.pem cluster/n1/client-*.pem 10.0.0.1:n1/");
  await install();
  const stat = "quorate stat --endpoints 10.0.0.1:7400";
  await eventuallyPasses(() => succeeds(`${stat} --timeout 2s --tls-server-name quorate.example.com`));
  await succeeds(stat);
  expect(site.log).not.toContain("is not valid for");

  await succeeds(
    "quorate cert node n1 --dir cluster/admin --machine cluster/n1 --force --drop-host 10.0.0.1",
  );
  await succeeds("scp cluster/n1/peer-*.pem 10.0.0.1:n1/");
  await eventually(() => site.log.includes("--peer-tls-cert is not valid for"));
  const findings = async () =>
    JSON.parse((await site.run("admin", "quorate doctor --output json")).stdout).findings;
  const ofNames = async () => (await findings()).filter(({ check }) => check === "certificate names");
  expect(await ofNames()).toMatchObject([
    { node: "n1", advice: expect.stringContaining("quorate init --update") },
  ]);
  await succeeds("quorate init --update");
  await install();
  await eventuallyPasses(async () => expect(await ofNames()).toEqual([]));
});

it("credentials can be issued again, but never change an account or a folder", async () => {
  for (const [words, problem] of [
    ["shop /orders /locks/orders", "shop-credentials already exists"],
    ["shop /other --dir second", "the role shop exists with other rules"],
    ["root /other --dir second", "the user root exists with other roles"],
  ]) {
    expect((await site.run("admin", `quorate credentials ${words}`)).stderr).toContain(problem);
  }
  expect(existsSync(adminFile("second"))).toBe(false);
  await succeeds("quorate credentials shop /locks/orders/ /orders --dir second");
});

it("commands warn an administrator who has a client certificate of its effects", async () => {
  await succeeds("quorate cert client ann --dir cluster/admin");
  const flags = "--tls-cert cluster/admin/client-ann.crt --tls-key cluster/admin/client-ann.key";
  const run = (line: string) => site.run("admin", `quorate ${line} ${flags}`);
  expect((await run("user set ann")).stderr).toContain("quorate cert client root");
  const issued = await run("credentials mail /mail --output json");
  expect(issued.stderr).toContain("quorate cert client mail");
  expect((await run(`token rm ${JSON.parse(issued.stdout).tokenId}`)).stderr).toContain("quorate user rm");
});

it("the on-call role finds and breaks a stuck lock, and changes nothing else", async () => {
  await using shop = await connectShop();
  const lock = await shop.lock("/locks/orders/3");
  let token = "";
  for (const { line } of new Page("security", "docs").commands("A role for on-call"))
    token = (await site.run("admin", line)).stdout.trim();
  const asAnna = (words: string) => `QUORATE_TOKEN=${token} quorate ${words}`;
  expect(await succeeds(asAnna("auth whoami"))).toContain("anna");
  expect(await succeeds(asAnna("who"))).toContain(`PID ${process.pid}`);
  expect(await succeeds(asAnna("history /orders/1"))).toContain("paid");
  for (const words of ["put /orders/1 free", "del /orders/1", "user set eve", "member lead n2"])
    expect((await site.run("admin", asAnna(words))).code, words).toBe(8);
  await succeeds(asAnna(`unlock /locks/orders/3 --fence-token ${lock.token}`));
  await eventually(() => lock.signal.aborted);
});

it("removing its user revokes an application's access", async () => {
  await succeeds("quorate user rm shop --endpoints 10.0.0.1:7400");
  await expect(connectShop()).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
});
