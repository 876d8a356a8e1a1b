#!/usr/bin/env node
import "#common/debugger-signal";
import "#common/lost-terminal";
import "#common/node-version";
import { enableCompileCache } from "#common/compile-cache";
import { requireDescriptors } from "./process/spare-descriptors.ts";

/** Milliseconds from the start until the compile cache is written, so that it covers the first calls too. */
const CACHE_DELAY_MS = 1_000;

void main();

async function main(): Promise<void> {
  requireDescriptors();
  const saveCache = enableCompileCache(process.env);
  // A dynamic import: static ones are all loaded before the first line runs, and signals would go unhandled
  // meanwhile.
  const { started } = await import("./process/disk-server.ts");
  await started;
  // Not at exit, because a node may never exit in order, and a failed start has compiled little.
  setTimeout(saveCache, CACHE_DELAY_MS).unref();
}
