import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "vitest";
import type { TlsOptions } from "#sdk";
import { TcpProxy } from "#testing/network";
import { CertificateFolder } from "../cluster/certificate-folder.ts";
import { accepts, LocalCluster } from "../cluster/local-cluster.ts";
import { SERVER } from "../cluster/server-run.ts";
import { eventually } from "../eventually.ts";
import { freePorts } from "../free-ports.ts";
import { TestProcess } from "../test-process.ts";
import { haproxyConfiguration, haproxyHttpConfiguration, nginxConfiguration } from "./configurations.ts";
import { proxyProgram } from "./proxy-programs.ts";

const proxies = {
  nginx: { program: "nginx", ports: 3, configuration: nginxConfiguration, args: ["-e", "stderr", "-c"] },
  haproxy: { program: "haproxy", ports: 1, configuration: haproxyConfiguration, args: ["-db", "-f"] },
  haproxyHttp: { program: "haproxy", ports: 1, configuration: haproxyHttpConfiguration, args: ["-db", "-f"] },
} as const;

interface Options {
  readonly name: keyof typeof proxies;
  /** With HAProxy, this includes client certificates. */
  readonly hasTls: boolean;
  /** Whether relays on both sides of the proxy count its connections. They hide a refused connection. */
  readonly isCounted?: boolean;
  /** For a test that freezes nodes; see `LocalClusterOptions`. */
  readonly detached?: boolean;
  /** Path of the server program. Defaults to the production build. */
  readonly server?: string;
  /** Additional environment variables of the nodes. */
  readonly env?: NodeJS.ProcessEnv;
}

/** The part of a test's context that is needed here. Cleanups must run in reverse order. */
export interface Scope {
  readonly onTestFinished: (cleanup: (context?: TestContext) => void | Promise<void>) => void;
  readonly skip: (reason: string) => never;
}

export interface ProxiedCluster {
  readonly cluster: LocalCluster;
  /** The endpoints and TLS options for clients of the proxy. */
  readonly endpoints: readonly string[];
  readonly tls: TlsOptions | undefined;
  /** The numbers of connections opened so far, with `isCounted`. */
  readonly dials: () => { readonly byClients: number; readonly byProxy: number };
  /** The bytes between clients and the proxy so far, in both directions, with `isCounted`. */
  readonly bytes: () => number;
}

/** Runs three nodes behind a proxy from the manual until the test ends. Skips it if the proxy is missing. */
export async function startProxiedCluster(
  { name, hasTls, isCounted, detached = false, server = SERVER, env = {} }: Options,
  { onTestFinished, skip }: Scope,
): Promise<ProxiedCluster> {
  const program = proxyProgram(proxies[name].program) ?? skip(`${proxies[name].program} is not installed`);
  const folder = await CertificateFolder.make(["n1"], ["ann"]);
  onTestFinished(() => folder[Symbol.dispose]());
  const issued = folder.flagsOf("n1");
  const fileOf = (flag: string): string => issued[issued.indexOf(flag) + 1] ?? "";
  const [cert, key] = [fileOf("--client-tls-cert"), fileOf("--client-tls-key")];
  const flags = name === "haproxy" ? issued : ["--client-tls-cert", cert, "--client-tls-key", key];
  const tls = hasTls ? folder.clientTls("ann") : undefined;
  const cluster = await LocalCluster.start({
    program: server,
    env,
    detached,
    ...(tls && { flags, tls }),
    defaultTimeouts: true,
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());

  const front: TcpProxy[] = [];
  const back: TcpProxy[] = [];
  const addressOf = async (port: number, relays: TcpProxy[]): Promise<string> => {
    if (isCounted !== true) return `127.0.0.1:${port}`;
    const relay = await TcpProxy.open(port);
    onTestFinished(() => relay.close());
    relays.push(relay);
    return relay.address;
  };
  const nodes = await Promise.all(
    cluster.endpoints.map(async (_, i) => {
      const { clientPort, httpPort } = cluster.node(i);
      return { endpoint: await addressOf(clientPort, back), httpPort };
    }),
  );
  const { dir } = cluster;
  const ports = await freePorts(proxies[name].ports);
  const endpoints = ports.map((port) => `127.0.0.1:${port}`);
  const file = join(dir, "proxy.conf");
  writeFileSync(file, proxies[name].configuration({ dir, endpoints, nodes, tls: tls && { cert, key } }));
  await runProxy([program, ...proxies[name].args, file], ports, onTestFinished);
  const addresses = await Promise.all(ports.map((port) => addressOf(port, front)));
  let bytes = 0;
  const count = (chunk: Buffer): Buffer => {
    bytes += chunk.length;
    return chunk;
  };
  for (const relay of front) relay.disturb({ alter: count });
  return {
    cluster,
    endpoints: addresses,
    bytes: () => bytes,
    tls,
    dials: () => ({ byClients: acceptedBy(front), byProxy: acceptedBy(back) }),
  };
}

function acceptedBy(relays: readonly TcpProxy[]): number {
  return relays.reduce((sum, { accepted }) => sum + accepted, 0);
}

async function runProxy(
  command: readonly string[],
  ports: readonly number[],
  onTestFinished: Scope["onTestFinished"],
): Promise<void> {
  const proxy = new TestProcess(command, { stdout: "ignore" });
  onTestFinished(async (context) => {
    const { stderr } = await proxy.end("SIGKILL");
    if (context?.task.result?.state === "fail") console.error(stderr.slice(-2_000));
  });
  await eventually(async () => {
    if (!proxy.isRunning) throw new Error(`${command[0]} has ended: ${proxy.stderr}`);
    return (await Promise.all(ports.map(accepts))).every(Boolean);
  }, `${command[0]} to listen`);
}
