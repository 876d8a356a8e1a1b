// `main.js import|require ENDPOINT`: calls every function of the package `quorate` that is installed in the
// current folder, on a new cluster of one node. Prints the name of each function that it did not call.
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Sdk from "#sdk";
import { authentication, cluster } from "./administration.ts";
import { CallTracker } from "./call-tracker.ts";
import { models, recordedHistories } from "./checker.ts";
import { LONG_MS, patient } from "./context.ts";
import { grpcResolver, openFeature, openTelemetry, testCluster } from "./integrations.ts";
import { errors, keys, leases, transactions } from "./keys.ts";
import { barriers, elections, gate, locks, queues, work } from "./ownership.ts";
import { caches, configurations, discovery } from "./readers.ts";

/** Members that applications do not call. Every other function needs a call in one of the parts. */
const ignored = [
  // The checker calls a model's methods, `config` calls a schema's, and `console.log` calls the last.
  /^\w+Model(?:From)?(?:\(\))?\./,
  /^flagSchemas\./,
  /\.nodejs\.util\.inspect\.custom$/,
  // Objects of OpenFeature and of the application.
  /^QuorateProvider\.events$/,
  /^fenceGate\.transaction\(callback\)/,
  // Members that only other parts of the SDK use.
  /^(?:CacheIndex\.take|Held\.release|Lease\.end|Transaction\.(?:end|spec))$/,
  /^Watcher\.(?:tryRestart|created?|end|events|initial|progress|served|acquired|setHistory|unserved)$/,
];

const [keyword, endpoint = ""] = process.argv.slice(2);
const { exports }: { exports: Record<string, string> } = JSON.parse(
  readFileSync("node_modules/quorate/package.json", "utf8"),
);

// Names must resolve from the project, not from this file.
writeFileSync("import.mjs", "export default (name) => import(name);");
const loadInProject =
  keyword === "import"
    ? (await import(pathToFileURL("import.mjs").href)).default
    : createRequire(resolve("require.cjs"));

const tracker = new CallTracker(ignored);
const entryPoints = new Map<string, unknown>();
for (const path of Object.keys(exports)) {
  const name = path.replace(".", "quorate");
  const isLoadable = keyword === "import" || path !== "./checker" || process.features.require_module;
  if (!isLoadable) continue;
  // Node.js adds these two names to a CommonJS module that is imported.
  const { default: _, "module.exports": __, ...named } = await loadInProject(name);
  entryPoints.set(name, tracker.track(named));
}

const load = async <Exports>(name: string): Promise<Exports> => entryPoints.get(name) ?? loadInProject(name);
const sdk = await load<typeof Sdk>("quorate");
// `busyForMs` starts a thread from a file of the package.
const quorate = await sdk.connect(endpoint, { ...patient, busyForMs: 2 * LONG_MS });
const parts = [
  ...[keys, transactions, leases, errors, locks, gate, elections, barriers, work, queues],
  ...[caches, configurations, discovery, grpcResolver, openFeature, openTelemetry, testCluster],
  ...(entryPoints.has("quorate/checker") ? [recordedHistories, models] : []),
  // These come last, because they end watches and reject clients without a token.
  ...[cluster, authentication],
];
for (const part of parts) await part({ load, sdk, endpoint, quorate });
await quorate.close();
for (const name of tracker.uncalled) console.log(`not called: ${name}`);
