import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type * as Sdk from "#sdk";
import { commandOf } from "../../built-checkout.ts";
import { LocalCluster } from "../../cluster/local-cluster.ts";
import { sdkOf, serverOf } from "../checkout.ts";

/** The timeout of every request and check, far above what a busy test machine needs. */
const TIMEOUT_MS = 60_000;
export const timeouts = {
  requestTimeoutMs: TIMEOUT_MS,
  connectTimeoutMs: TIMEOUT_MS,
  sessionTtlMs: TIMEOUT_MS,
};

/** The built checkouts that the clients and the server come from. */
export interface Versions {
  readonly client: string;
  readonly server: string;
}

/** The two built checkouts that are compared. */
export interface Checkouts {
  readonly old: string;
  readonly new: string;
}

/** A new cluster of one version, and the clients of another. */
export interface Pairing {
  readonly versions: Versions;
  readonly cluster: LocalCluster;
  readonly sdk: typeof Sdk;
  /** Connects with the SDK of the client's version, unless another checkout is given. */
  connect(options?: Sdk.ConnectOptions, checkout?: string): Promise<Sdk.Quorate>;
  /** Runs the CLI of the client's version, or of `checkout`, and returns its stdout. Rejects if it fails. */
  run(args: readonly string[], checkout?: string): Promise<string>;
  /** Records what a call returns, or its error. The result must not depend on time or generated IDs. */
  check(name: string, call: () => Promise<unknown>): Promise<void>;
}

export type Scenario = (pairing: Pairing) => Promise<void>;

/** The result of each check, by name. */
export type Results = Map<string, { readonly value: unknown } | { readonly error: string }>;

/** Runs each scenario on a separate cluster. */
export async function resultsOf(
  scenarios: Readonly<Record<string, Scenario>>,
  versions: Versions,
): Promise<Results> {
  const results: Results = new Map();
  const sdk = await sdkOf(versions.client);
  for (const [title, scenario] of Object.entries(scenarios)) {
    await using cluster = await startNode(versions.server);
    const fail = (name: string, error: unknown): void => void results.set(name, { error: String(error) });
    await scenario({
      versions,
      cluster,
      sdk,
      connect: async (options, checkout = versions.client) =>
        (await sdkOf(checkout)).connect(cluster.endpoints, { ...timeouts, ...options }),
      run: (args, checkout = versions.client) => runCli(checkout, cluster, args),
      async check(name, call) {
        try {
          const late = new Promise((_, reject) => setTimeout(reject, TIMEOUT_MS, "timed out").unref());
          const value = JSON.parse(JSON.stringify((await Promise.race([call(), late])) ?? null));
          results.set(`${title}: ${name}`, { value });
        } catch (error) {
          fail(`${title}: ${name}`, error);
        }
      },
    }).catch((error: unknown) => fail(title, error));
  }
  return results;
}

/** Runs a checkout's command line, and returns its stdout. Rejects if it fails. */
export async function runCli(
  checkout: string,
  cluster: LocalCluster,
  args: readonly string[],
): Promise<string> {
  const env = {
    PATH: process.env.PATH,
    QUORATE_ENDPOINTS: cluster.endpoints.join(),
    QUORATE_TIMEOUT: `${TIMEOUT_MS}ms`,
    QUORATE_CONTEXTS: join(cluster.dir, "contexts.json"),
  };
  const program = commandOf(checkout, "quorate");
  return (await promisify(execFile)(process.execPath, [program, ...args], { env, timeout: TIMEOUT_MS }))
    .stdout;
}

/** Starts one node of a checkout, with the etcd API. */
export function startNode(checkout: string): Promise<LocalCluster> {
  return LocalCluster.start({ nodes: 1, etcd: true, program: serverOf(checkout), defaultTimeouts: true });
}

/** Calls the JSON gateway of the etcd API. */
export function etcd(cluster: LocalCluster, call: string, request: object): Promise<unknown> {
  return post(`http://${cluster.etcdEndpoint(0)}/v3/${call}`, request);
}

/** Calls an HTTP API. Rejects unless it succeeds. */
export async function post(url: string, request: object): Promise<unknown> {
  const headers = { "content-type": "application/json", "x-quorate-console": "1" };
  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(request) });
  if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
  return await response.json();
}

export async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}
