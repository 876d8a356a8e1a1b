import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseEnv, promisify } from "node:util";
import { beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { LaunchedProcess } from "#common/launcher/launched-process";
import { CLI, cli } from "../cli/cli-run.ts";
import { deployed } from "../deploy/program.ts";
import { eventually } from "../eventually.ts";
import { openCalls } from "./open-calls.ts";
import { TwoMachines } from "./two-machines.ts";

const { address } = TwoMachines;
const textOf = (file) => readFileSync(deployed(file), "utf8");
const yamlOf = (file) => parse(textOf(file), { merge: true });
const image = Object.fromEntries(
  [...textOf("../Dockerfile").matchAll(/^ +(QUORATE_\w+)=(\S+)/gm)].map(([, name, value]) => [name, value]),
);
const portsAt = (host) => ({
  client: `${host}:7400`,
  peer: `${host}:7401`,
  http: `${host}:7402`,
  etcd: `${host}:7403`,
});

let machines: TwoMachines;
let dir = "";
let processes = [];

beforeEach(async ({ skip }) => {
  if (!TwoMachines.isPossible) skip("network namespaces cannot be created");
  machines = await TwoMachines.create();
  dir = mkdtempSync(join(tmpdir(), "quorate-setups-"));
  processes = [];
  return async () => {
    for (const each of processes) each.signal("SIGTERM");
    await Promise.all(processes.map(({ ended }) => ended));
    machines[Symbol.dispose]();
    rmSync(dir, { recursive: true });
  };
});

/** Starts `quorate` on the node's machine. */
function start(args, env = {}) {
  let stderr = "";
  const onText = (text) => {
    stderr += text;
  };
  const launched = new LaunchedProcess([...machines.onNode, process.execPath, CLI, ...args], {
    env: { ...process.env, ...env },
    output: { kind: "stderr", onText },
  });
  processes.push(launched);
  return {
    end: async (signal?) => {
      if (signal) launched.signal(signal);
      return { code: (await launched.ended).code, stderr };
    },
  };
}

/** Runs a command on the node's machine. */
function run(args, env = {}) {
  const [program, ...words] = machines.onNode;
  return promisify(execFile)(program, [...words, process.execPath, CLI, ...args], {
    env: { ...process.env, QUORATE_TIMEOUT: "60s", ...env },
  });
}

/** A container's variables for a cluster of one node, with the etcd port, which every setup can turn on. */
const container = (variables = {}) => ({
  ...image,
  ...variables,
  QUORATE_NAME: "n1",
  QUORATE_INITIAL_CLUSTER_STATE: "new",
  QUORATE_INITIAL_CLUSTER: `n1=${address}:7401`,
  QUORATE_CLIENT_ADVERTISE: `${address}:7400`,
  QUORATE_ENDPOINTS: `${address}:7400`,
  QUORATE_ETCD_LISTEN: "0.0.0.0:7403",
  QUORATE_DATA_DIR: join(dir, "data"),
});

/** Replaces the folder at which a container has its certificates with the test's. */
const mounted = (variables, from, to) =>
  Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, value.replace(from, to)]));

async function must(args) {
  const { code, stderr } = await cli(args);
  expect(code, stderr).toBe(0);
}

/** Checks that the node serves its owner, and returns what it admits from the stranger's machine. */
async function admittedOnceServing(ownersEnv, caFile?) {
  await eventually(() => run(["put", "/key", "value"], ownersEnv).catch(() => false), "the node to serve");
  const ca = caFile && readFileSync(caFile, "utf8");
  return await machines.admittedCalls("stranger", { ...portsAt(address), ca });
}

const refusal = { code: 2, stderr: expect.stringMatching(/quorate init.*--insecure/) };

describe("with its defaults, a stranger on another machine", () => {
  it.each([
    [
      "a bare server",
      () => ["server", "--name=n1", "--initial-cluster=n1=127.0.0.1:7401", `--data-dir=${dir}/n1`],
    ],
    ["`quorate dev`", () => ["dev", "--nodes=1", "--etcd", `--data-dir=${dir}/dev`]],
  ])("reaches no port of %s", async (_, args) => {
    start(args());
    expect(await admittedOnceServing({})).toEqual([]);
  });

  it("finds no node of the image or of the kustomize base, which refuse to start", async () => {
    const { data } = yamlOf("kubernetes/base/configuration.yaml");
    expect(await start(["server"], container()).end()).toEqual(refusal);
    expect(await start(["server"], container(data)).end()).toEqual(refusal);
  });

  it("reaches no port of Compose, whose open nodes are published only to their own machine", async () => {
    const files = ["../compose.yaml", "container/compose.etcd.yaml"].map(yamlOf);
    const published = files.flatMap(({ services }) =>
      Object.values(services).flatMap(({ ports = [] }) => ports),
    );
    expect(published.filter((port) => !port.startsWith("127.0.0.1:"))).toEqual([]);
    // Within the network of Compose, everything is open. This also shows that the stranger can tell.
    const env = container(files[0].services.q1.environment);
    start(["server"], env);
    await eventually(() => run(["put", "/key", "value"], env).catch(() => false), "the node to serve");
    expect(await machines.admittedCalls("stranger", portsAt(address))).toEqual(
      expect.arrayContaining([
        "native KVService.Get",
        "etcd KV.Range",
        "gateway /v3/kv/range",
        "console KV/get",
        "peer PeerService.Inspect",
      ]),
    );
  });

  it.each(["systemd", "the image"])(
    "gets only the open calls from a folder of `init`, under %s",
    async (runner) => {
      await must(["init", `n1=${address}`, "--dir", dir]);
      const ofSystemd = () => parseEnv(readFileSync(join(dir, "n1/quorate.env"), "utf8"));
      start(["server"], {
        ...(runner === "systemd" ? ofSystemd() : image),
        QUORATE_CONFIG: join(dir, "n1/quorate.yaml"),
        QUORATE_DATA_DIR: join(dir, "data"),
        QUORATE_ETCD_LISTEN: "0.0.0.0:7403",
      });
      const owner = { QUORATE_CONTEXTS: join(dir, "admin/contexts.json") };
      expect(await admittedOnceServing(owner, join(dir, "admin/ca.crt"))).toEqual(openCalls);
    },
  );

  it("gets only the open calls from Compose's secure file, and no port without that file", async () => {
    await must(["init", `n1=${address}`, "--dir", dir]);
    const [open, secure] = ["../compose.yaml", "container/compose.secure.yaml"].map(
      (file) => yamlOf(file).services.q1.environment,
    );
    const env = container(
      mounted({ ...open, ...secure, QUORATE_BACKUP_DIR: dir }, "/etc/quorate", join(dir, "n1")),
    );
    const node = start(["server"], env);
    const owner = { ...env, QUORATE_TOKEN_FILE: join(dir, "admin/root-token") };
    expect(await admittedOnceServing(owner, join(dir, "admin/ca.crt"))).toEqual(openCalls);
    await run(["snapshot", "save", join(dir, "snapshot")], owner);
    await node.end("SIGTERM");

    const member = ["--name", "n1", "--peer-address", `${address}:7401`];
    await must(["snapshot", "restore", join(dir, "snapshot"), "--to", join(dir, "restored"), ...member]);
    await must(["recover", "--from", join(dir, "data"), "--to", join(dir, "recovered"), ...member, "--yes"]);
    const refusal = { code: 2, stderr: expect.stringContaining("has been served with TLS") };
    for (const data of ["data", "restored", "recovered"])
      expect(await start(["server", "--data-dir", join(dir, data)], container(open)).end()).toEqual(refusal);
    rmSync(join(dir, "data/needs-tls.txt"));
    start(["server"], container(open));
    const plain = { ...container(open), QUORATE_TOKEN_FILE: owner.QUORATE_TOKEN_FILE };
    await eventually(() => run(["put", "/key", "value"], plain).catch(() => false), "the node to serve");
  });

  it("gets no call from the kustomize overlay with TLS", async () => {
    await must(["cert", "init", "--dir", dir]);
    await must(["cert", "node", "quorate", "--host", address, "--dir", dir]);
    const { data } = parse(yamlOf("kubernetes/components/tls/kustomization.yaml").patches[0].patch);
    const env = container({
      ...yamlOf("kubernetes/base/configuration.yaml").data,
      ...mounted(data, "/tls", dir),
    });
    start(["server"], env);
    expect(await admittedOnceServing(env, join(dir, "ca.crt"))).toEqual([]);
  });
});

describe("without --insecure", () => {
  const founder = () => [
    ...["server", "--name=n1", "--initial-cluster=n1=127.0.0.1:7501", `--data-dir=${dir}/n1`],
    ...["--client-listen=0.0.0.0:7500", "--peer-listen=127.0.0.1:7501", "--http-listen=127.0.0.1:7502"],
    "--client-advertise=127.0.0.1:7500",
  ];
  const atFounder = { QUORATE_ENDPOINTS: "127.0.0.1:7500" };

  it("a node starts only once its cluster has authentication, which then stays on", async () => {
    expect(await start(founder()).end()).toEqual(refusal);
    const open = start([...founder(), "--insecure"]);
    await run(["put", "/key", "kept"], atFounder);
    await open.end("SIGTERM");
    expect(await start(founder()).end()).toEqual(refusal);

    const again = start([...founder(), "--insecure"]);
    const { token } = JSON.parse((await run(["auth", "enable", "--output=json"], atFounder)).stdout);
    await again.end("SIGTERM");
    start(founder());
    const asRoot = { ...atFounder, QUORATE_TOKEN: token };
    await expect(run(["auth", "disable"], asRoot)).rejects.toThrow("--insecure");
    expect((await run(["get", "/key"], asRoot)).stdout).toContain("kept");
  });

  it("a node that joins an open cluster serves only its own machine, until authentication is on", async () => {
    start([...founder(), "--insecure"]);
    await run(["member", "add", "n2", "127.0.0.1:7401"], atFounder);
    const variables = { ...image, QUORATE_PEER_LISTEN: "127.0.0.1:7401", QUORATE_DATA_DIR: join(dir, "n2") };
    start(["server", "--name=n2", "--join=127.0.0.1:7500", "--etcd-listen=0.0.0.0:7403"], variables);
    await run(["put", "/key", "value"], { QUORATE_ENDPOINTS: "127.0.0.1:7400" });
    const admitted = await machines.admittedCalls("stranger", portsAt(address));
    expect(admitted.filter((call) => !openCalls.includes(call))).toEqual([]);
    const local = await machines.admittedCalls("node", { http: "127.0.0.1:7402" });
    expect(local).toContain("console KV/get");
    const byAddress = { QUORATE_ENDPOINTS: `${address}:7400`, QUORATE_TIMEOUT: "5s" };
    await expect(run(["auth", "enable"], byAddress)).rejects.toThrow(/only its own machine.*--insecure/);
    const { token } = JSON.parse((await run(["auth", "enable", "--output=json"], atFounder)).stdout);
    const asRoot = { ...byAddress, QUORATE_TIMEOUT: "60s", QUORATE_TOKEN: token, QUORATE_TLS: "off" };
    expect((await run(["get", "/key"], asRoot)).stdout).toContain("value");
  });
});
