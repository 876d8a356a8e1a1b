// Calls the backends, and can start during an outage: node caller.ts ENDPOINTS DIRECTORY.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { Client, credentials, experimental } from "@grpc/grpc-js";
import { OpenFeature, ProviderEvents } from "@openfeature/server-sdk";
import { connect, type DiscoverOptions } from "#sdk";
import { registerResolver } from "#sdk/grpc-resolver";
import { QuorateProvider } from "#sdk/openfeature";
import { method, type Round, schemas } from "./shop.ts";

/** The timeout of a request, allowing for a busy machine, and the pause between requests. */
const REQUEST_MAX_MS = 10_000;
const PAUSE_MS = 50;
/** The backends keep their addresses, so they may be called while they are cut off from the cluster. */
const keepLastMs = 3_600_000;

const [endpoints = "", directory = ""] = process.argv.slice(2);
process.once("disconnect", () => process.exit(1));
process.chdir(directory);

const load = (file: string) => (existsSync(file) ? readFileSync(file, "utf8") : undefined);
function save(file: string, { snapshot }: { snapshot: string }): void {
  writeFileSync(`${file}.new`, snapshot);
  renameSync(`${file}.new`, file);
}

const app = await connect(endpoints, { session: false, followLeader: false });
async function discover(path: string, options?: DiscoverOptions) {
  const file = encodeURIComponent(path);
  const fallback = load(file);
  const unservedTimeoutMs = fallback ? 500 : 30_000;
  const service = await app.discover(path, { ...options, fallback, unservedTimeoutMs });
  save(file, service);
  service.onChange(() => save(file, service));
  return service;
}

const config = await app.config("/config/shop", schemas, { fallback: load("config") });
save("config", config);
config.onChange(() => save("config", config));
const provider = new QuorateProvider(app, "/flags/shop", { fallback: load("flags") });
await OpenFeature.setProviderAndWait(provider);
save("flags", provider);
OpenFeature.addHandler(ProviderEvents.ConfigurationChanged, () => save("flags", provider));
const web = await discover("/services/web", { keepLastMs });
registerResolver(experimental, { discover }, { keepLastMs });
const rpc = new Client("quorate:///rpc", credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });

async function request(): Promise<void> {
  const instance = web.pick();
  if (instance === undefined) throw new Error("no instance is up");
  await (
    await fetch(`http://${instance.address}/orders`, { signal: AbortSignal.timeout(REQUEST_MAX_MS) })
  ).text();
}

function call(): Promise<void> {
  const { path, requestSerialize, responseDeserialize } = method;
  const deadline = Date.now() + REQUEST_MAX_MS;
  return new Promise((resolve, reject) => {
    rpc.makeUnaryRequest(path, requestSerialize, responseDeserialize, Buffer.of(), { deadline }, (error) =>
      error ? reject(error) : resolve(),
    );
  });
}

for (const flags = OpenFeature.getClient(); ; await pause(PAUSE_MS)) {
  const results = await Promise.allSettled([request(), call()]);
  process.send?.({
    failures: results.flatMap((result) => (result.status === "rejected" ? String(result.reason) : [])),
    values: [config.documents.database.url, await flags.getStringValue("checkout", "default")],
    instances: web.instances.length,
    stale: web.stale || config.stale,
  } satisfies Round);
}
