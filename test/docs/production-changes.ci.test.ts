import { execSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { issue, makeAuthority } from "../../cli/src/commands/cert/authority.ts";
import { readOptions } from "../../server/src/options/read-options.ts";
import { RevocationLists } from "../../server/src/ports/revocation-lists.ts";
import { cli } from "../cli/cli-run.ts";

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "quorate init-"));
});
afterEach(() => rmSync(home, { recursive: true }));

const path = (file = "") => join(home, "cluster", file);
const read = (file: string) => readFileSync(path(file), "utf8");
const edit = (file: string, from: string | RegExp, to: string) =>
  writeFileSync(path(file), read(file).replace(from, to));
const attempt = (words: string, ...more: string[]) =>
  cli(["init", ...words.split(" "), ...more, "--dir", path()]);
const optionsOf = (node: string) =>
  readOptions(["--config", path(`${node}/quorate.yaml`)], {}, expect.unreachable);
const context = () => JSON.parse(read("admin/contexts.json")).contexts.admin;
const certificateOf = (node: string) => new X509Certificate(read(`${node}/peer-cert.pem`));

async function init(words: string, ...more: string[]) {
  const end = await attempt(words, ...more);
  expect(end.code, end.stderr).toBe(0);
  return end;
}

/** The names in a node's client certificate, after its own and those of localhost. */
function hostsOf(node: string): string[] {
  const { subjectAltName } = new X509Certificate(read(`${node}/client-cert.pem`));
  return subjectAltName
    .replace(/DNS:|IP Address:/g, "")
    .split(", ")
    .slice(4);
}

it("a further name reaches every node and later ones, until it is dropped", async () => {
  await init("n1=a --host lb.example");
  await init("n2=b --add");
  expect((await init("--update --host *.example")).stdout).toContain("lb.example, *.example");
  await init("n3=c --add");
  expect(["n1", "n2", "n3"].map(hostsOf)).toEqual(
    ["a", "b", "c"].map((own) => [own, "lb.example", "*.example"]),
  );
  expect((await init("--update --drop-host lb.example --drop-host a")).stderr).toContain("n1 need a");
  await init("n4=d --add");
  expect(["n1", "n4"].map(hostsOf)).toEqual([
    ["*.example", "a"],
    ["d", "*.example"],
  ]);
});

it("in the folders of 0.6.0, a later node gets a name that all others have, and a lost address is restored", async () => {
  await init("n1=a n2=b");
  edit("admin/cluster.json", /,\s*"removed-founders"[^}]*/, "");
  for (const [node, own] of [
    ["n1", "a"],
    ["n2", "b"],
  ]) {
    const words = `node ${node} --force --host lb --host ${node}.example --drop-host ${own}`.split(" ");
    await cli(["cert", ...words, "--dir", path("admin"), "--machine", path(node)]);
  }
  await init("n3=c --add");
  await init("--update");
  expect(["n1", "n3"].map(hostsOf)).toEqual([
    ["lb", "n1.example", "a"],
    ["c", "lb"],
  ]);
});

it("an update changes only the members in a configuration, and keeps its comments and permissions", async () => {
  await init("n1=a n2=2001:db8::2");
  edit("n1/quorate.yaml", "#client-tls-ca", "# Mine.\nzone: 007\nclient-tls-ca");
  chmodSync(path("n1/quorate.yaml"), 0o640);
  const before = read("n1/quorate.yaml");
  expect((await init("n3=2001:db8::3 --add")).stderr).toContain("your own zone, client-tls-ca");
  // Founders that have not started yet would wait for an added member.
  expect(read("n1/quorate.yaml")).toBe(before);
  expect((await init("--update")).stderr).toBe("");
  expect(read("n1/quorate.yaml")).toBe(
    before.replace("added-members: []", 'added-members: ["n3=[2001:db8::3]:7401"]'),
  );
  expect(statSync(path("n1/quorate.yaml")).mode & 0o777).toBe(0o640);
});

it("a moved node gets its new addresses, but keeps one that the operator has set, as behind NAT", async () => {
  await init("n1=a n2=b");
  edit("n2/quorate.yaml", 'client-advertise: "b:7400"', "client-advertise: public.example:443");
  writeFileSync(path("n2/quorate.yaml"), `\ufeff${read("n2/quorate.yaml").replaceAll("\n", "\r\n")}`);
  expect((await init("n2=[2001:db8::2]:8401 --update --backup-dir /mnt/b")).stderr).toContain(
    "keeps your own client-advertise:",
  );
  expect(await optionsOf("n2")).toMatchObject({
    clientAdvertise: "public.example:443",
    peerListen: { host: "::", port: 8401 },
    backupDir: "/mnt/b",
  });
  expect((await optionsOf("n1")).initialCluster[1]).toEqual({ name: "n2", address: "[2001:db8::2]:8401" });
  expect(hostsOf("n2")).toEqual(["b", "2001:DB8:0:0:0:0:0:2", "public.example"]);
  expect(context().endpoints).toBe("a:7400,[2001:db8::2]:8400");
  expect((await attempt("n1=[2001:db8::2]:8402 --update")).stderr).toContain("would share a port");
  expect((await attempt("n3=c --update")).stderr).toContain("there is no node n3");
});

it("a removed node is revoked and forgotten, and its name can be added again", async () => {
  await init("n1=a n2=b");
  await init("n3=typo --add");
  const certificates = ["n1", "n2", "n3"].map(certificateOf);
  // A machine that is lost or stolen keeps the certificates from before an update.
  await init("--update");
  await init("n2 n3 --remove");
  await init("--update");
  const lists = new RevocationLists(read("n1/peer-crl.pem"), []);
  expect(certificates.map((each) => lists.revokes(each))).toEqual([false, true, true]);
  expect([existsSync(path("n2")), context().endpoints]).toEqual([false, "a:7400"]);
  // The founders identify the cluster.
  expect(await optionsOf("n1")).toMatchObject({
    initialCluster: [{ name: "n1" }, { name: "n2" }],
    addedMembers: [],
  });
  expect((await attempt("n2=elsewhere --add")).stderr).toContain("as a founder");
  await init("n2=b n3=c --add");
  expect([hostsOf("n3"), context().endpoints]).toEqual([["c"], "a:7400,b:7400,c:7400"]);
});

it("removing a node keeps a folder with data, and an endpoint that another node has taken over", async () => {
  await init("n1=a n2=b");
  await init("n3=b --add");
  mkdirSync(path("n2/data"));
  expect((await init("n2 --remove")).stderr).toContain("may contain data");
  expect([existsSync(path("n2/data")), context().endpoints]).toEqual([true, "a:7400,b:7400"]);
});

it("an update writes a missing folder again, and changes nothing if a folder is another cluster's", async () => {
  await init("n1=a n2=b");
  const before = read("n2/quorate.yaml");
  rmSync(path("n2"), { recursive: true });
  rmSync(path("admin/root-token"));
  expect((await init("--update")).stderr).toContain("n2 was missing");
  expect([read("n2/quorate.yaml"), existsSync(path("n2/root-token"))]).toEqual([before, false]);
  const { serialNumber } = certificateOf("n1");
  for (const [text, problem] of [
    [before.replace(/cluster-token: .*/, "cluster-token: other"), "belongs to another cluster"],
    [before.replace("n1=a", "n9=a"), "belongs to another cluster"],
    ["name: [", "cannot read"],
  ]) {
    writeFileSync(path("n2/quorate.yaml"), text);
    expect(await attempt("--update")).toMatchObject({ code: 2, stderr: expect.stringContaining(problem) });
  }
  expect(certificateOf("n1").serialNumber).toBe(serialNumber);
});

it("the administrator's folder is rebuilt from those of the members, under new CAs", async () => {
  await init("n1=a n2=b n3=c --host lb");
  await init("n4=d --add");
  expect(["n1", "n4"].map((name) => existsSync(path(`${name}/root-token`)))).toEqual([true, false]);
  for (const folder of ["admin", "n3"]) rmSync(path(folder), { recursive: true });
  await cli(["cert", "init", "--dir", path("admin")]);
  expect((await attempt("--update")).stderr).toContain("save an administrator's token");
  writeFileSync(path("admin/root-token"), "quorate_regained\n");
  const { stdout, stderr } = await init("--update");
  expect([stdout, stderr]).toEqual([
    expect.stringContaining("The CAs are new"),
    expect.stringContaining("no folder for n3"),
  ]);
  expect(context()).toMatchObject({ endpoints: "a:7400,b:7400,d:7400", token: "quorate_regained" });
  await init("n5=e --add");
  expect(["n4", "n5"].map(hostsOf)).toEqual([
    ["d", "lb"],
    ["e", "lb"],
  ]);
  expect((await optionsOf("n5")).clusterToken).toBe((await optionsOf("n1")).clusterToken);
  const staged = execSync("git init --quiet && git add --all --dry-run", { cwd: home, encoding: "utf8" });
  expect(staged).not.toMatch(/token|contexts|key/);
});

it("a cluster --from another has its CAs, names and options, but a new identity and no data", async () => {
  await init("n1=a n2=b --host lb --backup-dir /mnt/b");
  await init("n3=c --add");
  appendFileSync(path("n3/quorate.yaml"), "zone: west\n");
  mkdirSync(path("n3/data"));
  const old = { ca: read("admin/ca.crt"), token: context().token, options: await optionsOf("n3") };
  renameSync(path(), join(home, "old"));
  const { stderr } = await init("n3=d n4=e --from", join(home, "old"));
  expect(stderr).toMatch(/your own zone: .*n4$/m);
  const options = await optionsOf("n3");
  const ofCluster = {
    initialClusterState: "new",
    addedMembers: [],
    backupDir: "/mnt/b",
    clusterToken: options.clusterToken,
  };
  expect(options).toMatchObject({
    ...ofCluster,
    zone: "west",
    clientAdvertise: "d:7400",
    initialCluster: [{ name: "n3" }, { name: "n4" }],
  });
  expect(await optionsOf("n4")).toMatchObject(ofCluster);
  expect(options.clusterToken).not.toBe(old.options.clusterToken);
  expect([read("n4/client-ca.pem"), hostsOf("n4"), existsSync(path("n3/data"))]).toEqual([
    old.ca,
    ["e", "lb"],
    false,
  ]);
  expect(context()).toMatchObject({ endpoints: "d:7400,e:7400", token: read("n3/root-token").trim() });
  expect(context().token).not.toBe(old.token);
  for (const secret of ["admin/ca.key", "n3/peer-key.pem"])
    expect(statSync(path(secret)).mode & 0o077).toBe(0);
});

it("the secrets in folders without a .gitignore stay out of git after an update, and in a cluster --from them", async () => {
  const staged = (folder: string) =>
    execSync(`git init --quiet && git add --dry-run ${folder}`, { cwd: home, encoding: "utf8" });
  await init("n1=a");
  await cli(["cert", "client", "ann", "--dir", path("admin")]);
  for (const folder of ["admin", "n1"]) rmSync(path(`${folder}/.gitignore`));
  await init("--update");
  expect(staged("cluster")).not.toMatch(/token|contexts|key/);
  renameSync(path(), join(home, "old"));
  await init("n1=a --from", join(home, "old"));
  expect(staged("cluster")).toBe("");
});

it("no node gets an address with which the configurations would be invalid", async () => {
  await init("n1=a n2=b n3=c");
  await init("n4=d n5=e --add");
  await init("n3 --remove");
  const before = read("admin/cluster.json");
  for (const words of ["n2=a --update", "n2=c --update", "n5=d --update", "n6=d --add"]) {
    expect(await attempt(words)).toMatchObject({ code: 2, stderr: expect.stringContaining("same address") });
  }
  expect(read("admin/cluster.json")).toBe(before);
  await init("n1=b n2=a n4=c --update");
  expect((await optionsOf("n1")).addedMembers[0]).toEqual({ name: "n4", address: "c:7401" });
});

it("an update changes nothing if a folder has another node's configuration, or a certificate from elsewhere", async () => {
  await init("n1=a n2=b");
  const [own, { serialNumber }] = [read("n2/quorate.yaml"), certificateOf("n1")];
  writeFileSync(path("n2/quorate.yaml"), read("n1/quorate.yaml"));
  expect(await attempt("--update")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("is that of n1"),
  });
  writeFileSync(path("n2/quorate.yaml"), own);

  const { cert, key } = await issue(await makeAuthority("Company", 1), {
    name: "n2",
    hosts: ["b"],
    days: 1,
    uses: ["serverAuth"],
  });
  writeFileSync(path("n2/client-cert.pem"), cert);
  writeFileSync(path("n2/client-key.pem"), key);
  expect(await attempt("--update")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("issued by CN=Company"),
  });
  expect([read("n2/client-key.pem"), certificateOf("n1").serialNumber]).toEqual([key, serialNumber]);
  for (const kind of ["cert", "key"]) renameSync(path(`n2/client-${kind}.pem`), path(`n2/own-${kind}.pem`));
  await init("--update");
  expect(read("n2/own-key.pem")).toBe(key);
});
