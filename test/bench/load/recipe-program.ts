// The load generator of the recipes: `node recipe-program.ts TARGET_JSON`. It answers each line of stdin:
//   open NAME CLIENTS DATA   connects the clients and sets up a recipe; answers `ready`, or on etcd `unsupported`
//   run MS                   runs one slice, and answers with its result as JSON
//   close                    removes the recipe's keys and closes its clients; answers `closed`
// A wrong result ends the process.

import { createInterface } from "node:readline";
import type { Quorate } from "#sdk";
import { runSlice, times } from "./loop.ts";
import { type RecipeLoad, recipeLoads } from "./recipes.ts";
import { sdkOf, type Target } from "./scenario.ts";

/** All clients share one event loop, which a large row keeps busy for longer than the default timeouts. */
const PATIENCE_MS = 60_000;
const OPTIONS = { connectTimeoutMs: PATIENCE_MS, requestTimeoutMs: PATIENCE_MS, sessionTtlMs: PATIENCE_MS };

const target: Target = JSON.parse(process.argv[2] ?? "");
const { connect } = await sdkOf(target);
const connected = (): Promise<Quorate> => connect(target.endpoints, OPTIONS);
let rows = 0;
let path = "";
let connections: Quorate[] = [];
let load: RecipeLoad | undefined;

async function open(name: string, count: number, data: number): Promise<string> {
  const setUp = new Map(Object.entries(recipeLoads)).get(name);
  if (setUp === undefined) throw new Error(`there is no recipe "${name}"`);
  path = `/bench/${process.pid}-${rows++}`;
  const [admin, clients] = await Promise.all([connected(), times(count, connected)]);
  connections = [admin, ...clients];
  load = await setUp({ admin, clients, path, data });
  return "ready";
}

async function run(ms: number): Promise<string> {
  if (load === undefined) throw new Error("no recipe is open");
  const { work, workers, countMax = Number.POSITIVE_INFINITY, afterSlice } = load;
  const result = await runSlice(work, workers, { count: countMax, ms, pauseMs: 0 });
  await afterSlice?.(result.micros.length);
  return JSON.stringify(result);
}

async function close(): Promise<string> {
  await Promise.all(connections.map((client) => client.close()));
  await using cleaner = await connected();
  await cleaner.delete(path, { recursive: true });
  return "closed";
}

function answer(line: string): Promise<string> {
  const [verb, first = "", ...numbers] = line.split(" ");
  if (verb === "open") return open(first, Number(numbers[0]), Number(numbers[1]));
  return verb === "run" ? run(Number(first)) : close();
}

for await (const line of createInterface(process.stdin)) process.stdout.write(`${await answer(line)}\n`);
