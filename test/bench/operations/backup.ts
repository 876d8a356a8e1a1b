import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Quorate } from "@quorate/sdk";
import { cliProcess } from "../../cli/cli-run.js";
import { forEach } from "../load/loop.js";
import { PutMeter } from "../put-meter.js";
import { inDigits } from "../statistics.js";
import { QuorateSystem } from "../systems/quorate.js";

const VALUE = new Uint8Array(64).fill(0x76);
const FILL_IN_FLIGHT = 2_000;
const PUTS_IN_FLIGHT = 10;
const NORMAL_SECONDS = 10;

/** Backs up many keys under write load and restores them. Fails if the restored data differs. */
export async function backup(keys: number): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), "quorate-backup-"));
  try {
    await using system = await QuorateSystem.start();
    await using client = await system.cluster.connect();
    await forEach([...Array(keys).keys()], FILL_IN_FLIGHT, (key) =>
      client.put(`/bench/keys/${key % 1_000}/${key}`, VALUE),
    );
    const meter = new PutMeter(system);
    await meter.run("normal", PUTS_IN_FLIGHT, NORMAL_SECONDS);
    const file = join(dir, "backup");
    const creating = ran(["backup", "create", file, "-o", "json"], system.endpoints);
    let created: Ran | undefined;
    void creating.then((end) => {
      created = end;
    });
    while (created === undefined) await meter.run("during the backup", PUTS_IN_FLIGHT, 2);
    const made = await creating;
    const { revision } = JSON.parse(made.stdout) as { revision: number };
    const before = await digest(client, revision);

    await using other = await QuorateSystem.start();
    const restored = await ran(["backup", "restore", file], other.endpoints);
    await using reader = await other.cluster.connect();
    const after = await digest(reader);
    if (before.hash !== after.hash)
      throw new Error(`${before.keys} keys were saved, and ${after.keys} others restored`);
    const megabytes = statSync(file).size / 1e6;
    return [
      `${after.keys.toLocaleString("en")} keys in ${inDigits(made.seconds)} s, ${inDigits(megabytes)} MB; restored in ${inDigits(restored.seconds)} s, SHA-256 equal`,
      String(meter),
    ].join("\n");
  } finally {
    rmSync(dir, { recursive: true });
  }
}

interface Ran {
  readonly stdout: string;
  readonly seconds: number;
}

async function ran(args: readonly string[], endpoints: readonly string[]): Promise<Ran> {
  const beganMs = performance.now();
  const { code, stdout, stderr } = await cliProcess(args, { endpoints });
  if (code !== 0) throw new Error(`quorate ${args.join(" ")} ended with ${code}: ${stderr}`);
  return { stdout, seconds: (performance.now() - beganMs) / 1_000 };
}

/** Hashes all keys and values at `revision`, by default the current one. */
async function digest(client: Quorate, revision?: number): Promise<{ keys: number; hash: string }> {
  const hash = createHash("sha256");
  let keys = 0;
  for await (const { path, value } of client.walk("/", { revision })) {
    hash.update(`${path} ${value.byteLength} `).update(value);
    keys += 1;
  }
  return { keys, hash: hash.digest("hex") };
}
