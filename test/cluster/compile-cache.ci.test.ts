import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it, onTestFinished } from "vitest";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Lists the finished cache files that are large enough to hold the server's code. */
function cacheFiles(home: string): string[] {
  const names = readdirSync(home, { recursive: true, encoding: "utf8" });
  const finished = names.filter((name) => /\/\w+$/.test(name)).map((name) => join(home, name));
  return finished.filter((file) => statSync(file).size > 200_000);
}

function cacheHome(): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-cache-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Runs a node until it has served a write and `isDone`, and then kills it. */
async function serve(home: string, isDone: () => boolean): Promise<void> {
  const env = { XDG_CACHE_HOME: home, NODE_DISABLE_COMPILE_CACHE: undefined };
  await using cluster = await LocalCluster.start({ nodes: 1, env });
  await using client = await cluster.connect({ session: false });
  await eventually(isDone, "the node to write its cache");
  await client.put("/a", "1");
}

it("a node writes its compile cache while it runs, and replaces a damaged one", async () => {
  const home = cacheHome();
  await serve(home, () => cacheFiles(home).length > 0);
  const [file = ""] = cacheFiles(home);
  const damaged = readFileSync(file).fill(0xff, 100_000, 200_000);
  writeFileSync(file, damaged);
  await serve(home, () => !readFileSync(file).equals(damaged));
});

it("a node serves without a place for its compile cache", async () => {
  const home = cacheHome();
  writeFileSync(join(home, "quorate"), "a file");
  await serve(home, () => true);
});
