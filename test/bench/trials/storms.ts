import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CertificateFolder } from "../../cluster/certificate-folder.ts";
import { accepts } from "../../cluster/local-cluster.ts";
import { eventually, sleep } from "../../eventually.ts";
import { type Figures, type Outcome, outcomeOf } from "../comparison/outcome.ts";
import { compiledGo } from "../drivers/go-client.ts";
import { EXPIRED_MS } from "../load/scenario.ts";
import { CpuLimit } from "../systems/cpu-limit.ts";
import type { Installed, Security, System } from "../systems/system.ts";
import { residentBytes } from "../systems/usage.ts";
import { Balancer } from "./balancer.ts";
import { LoadProcess } from "./load-process.ts";
import type { StormOptions, Trial } from "./trial.ts";

/** Clients get `settleMs` to choose their nodes, and to open the connections that they keep in reserve. */
const SIZES = { usual: { count: 100, settleMs: 30_000 }, quick: { count: 20, settleMs: 5_000 } };
const SAMPLE_MS = 100;
/** Clients that still wait after this time are reported as unserved. */
const SERVED_MS_MAX = 90_000;

type Fault = "restart" | "kill";

interface Setting extends StormOptions {
  readonly fault: Fault;
  readonly count: number;
  readonly settleMs: number;
  readonly security: Security;
}

/** Measures how a fleet with client certificates recovers when all nodes restart, or the leader is killed. */
export function storm(fault: Fault): Trial {
  return {
    title: `lock holders with mTLS: ${fault === "restart" ? "restart of all nodes" : "SIGKILL of the leader"}`,
    figures: {
      count: "clients",
      nodeMib: "largest node at rest MiB",
      ...(fault === "restart" && { downMs: "nodes listen after ms" }),
      servedMs: fault === "restart" ? "then all served after ms" : "all served after ms",
      unserved: "clients not served",
      lost: "locks lost",
      connections: "new connections per client",
    },
    seconds: (quick) => (quick ? 60 : 130),
    async run(systems, quick, options = {}) {
      using folder = await CertificateFolder.make(["n1"], ["app"]);
      const security = securityOf(folder, options.hasPasswords ? "benchmark" : undefined);
      const { count, settleMs } = quick ? SIZES.quick : SIZES.usual;
      const setting = { ...options, fault, count: options.clients ?? count, settleMs, security };
      const outcomes: Outcome<Figures>[] = [];
      for (const system of systems) outcomes.push(await outcomeFor(system, setting));
      return outcomes;
    },
  };
}

function securityOf(folder: CertificateFolder, password: string | undefined): Security {
  const flags = folder.flagsOf("n1");
  const fileOf = (flag: string): string => flags[flags.indexOf(flag) + 1] ?? "";
  return {
    ca: folder.file("ca.crt"),
    node: { cert: fileOf("--client-tls-cert"), key: fileOf("--client-tls-key") },
    client: { cert: folder.file("client-app.crt"), key: folder.file("client-app.key") },
    password,
  };
}

async function outcomeFor({ name, start }: Installed, setting: Setting): Promise<Outcome<Figures>> {
  if (name === "zookeeper") return { unmeasured: "the trial has no clients for it" };
  const { nodeCores, hasOneAddress, hasPasswords } = setting;
  const client = [
    name === "etcd" ? "its Go client" : "the SDK",
    hasOneAddress && "behind one address",
    hasPasswords && "with password logins",
    nodeCores === undefined ? "nodes without a CPU limit" : `nodes of ${nodeCores} cores`,
  ]
    .filter(Boolean)
    .join(", ");
  const limits: CpuLimit[] = [];
  try {
    if (nodeCores !== undefined)
      for (const node of ["n1", "n2", "n3"]) limits.push(new CpuLimit(node, nodeCores));
    await using system = await start(setting.security);
    return outcomeOf(client, [await measure(system, limits, setting)]);
  } catch (error) {
    return outcomeOf(client, [], String(error));
  } finally {
    for (const limit of limits) limit[Symbol.dispose]();
  }
}

async function measure(system: System, limits: readonly CpuLimit[], setting: Setting): Promise<Figures> {
  const { count } = setting;
  const ports = system.endpoints.map((endpoint) => Number(endpoint.split(":")[1]));
  using balancer = setting.hasOneAddress ? await Balancer.open(ports) : undefined;
  using clients = startClients(system, balancer ? [balancer.address] : system.endpoints, setting);
  const sample = async (): Promise<Record<"served" | "lost" | "connections", number>> => {
    const [served = 0, lost = 0, connections = 0] = await clients.prompt();
    return { served, lost, connections: balancer?.forwarded ?? connections };
  };
  // Loading the program is not limited.
  const limitOnceListening = (): Promise<unknown> =>
    Promise.all(
      system.pids.map(async (pid, i) => {
        await eventually(() => accepts(ports[i] ?? 0), "a node to listen");
        limits[i]?.add(pid);
      }),
    );
  await clients.line();
  await sleep(setting.settleMs);
  const { leader } = await system.status();
  const nodeMib = Math.max(...system.pids.map(residentBytes)) / 2 ** 20;
  const before = await sample();
  if (before.lost > 0) throw new Error(`${before.lost} locks were lost before the fault`);

  const faultAtMs = performance.now();
  if (setting.fault === "restart") {
    await Promise.all(ports.map((_, i) => system.end(i, "SIGKILL")));
    for (const i of ports.keys()) system.launch(i);
    await limitOnceListening();
  } else {
    for (const [i, pid] of system.pids.entries()) if (i !== leader) limits[i]?.add(pid);
    await system.end(leader, "SIGKILL");
  }
  const beganMs = performance.now();
  await clients.request("write");
  let after = before;
  let servedMs: number | undefined;
  // A client that seems served may still lose its lock, until a TTL has passed.
  for (let elapsedMs = 0; elapsedMs < (servedMs === undefined ? SERVED_MS_MAX : servedMs + EXPIRED_MS);) {
    await sleep(SAMPLE_MS);
    after = await sample();
    elapsedMs = performance.now() - beganMs;
    servedMs = after.served === count ? (servedMs ?? elapsedMs) : undefined;
  }
  return {
    count,
    nodeMib,
    downMs: beganMs - faultAtMs,
    ...(servedMs !== undefined && { servedMs }),
    unserved: count - after.served,
    lost: after.lost,
    connections: (after.connections - before.connections) / count,
  };
}

function startClients(
  { name, sdk }: System,
  endpoints: readonly string[],
  { count, security }: Setting,
): LoadProcess {
  const credentials = [security.ca, security.client.cert, security.client.key, security.password ?? ""];
  if (name === "quorate") return LoadProcess.start("holders", count, endpoints, ...credentials, sdk);
  const program = compiledGo("etcd-holders", mkdtempSync(join(tmpdir(), "holders-")));
  return new LoadProcess([program, String(count), endpoints.join(","), ...credentials]);
}
