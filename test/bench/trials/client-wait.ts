import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, sleep } from "../../eventually.ts";
import { TestProcess } from "../../test-process.ts";
import { type Figures, type Outcome, outcomeOf } from "../comparison/outcome.ts";
import { compiledGo } from "../drivers/go-client.ts";
import { sdkOf } from "../load/scenario.ts";
import type { Installed, System } from "../systems/system.ts";
import { type Fault, faults } from "./faults.ts";
import { GapMeter, lengthMs } from "./gap-meter.ts";
import type { Trial } from "./trial.ts";
import { repeat } from "./writers.ts";

const TRIES = { usual: 5, quick: 3 };
/** The pause between two puts, as in etcd-writer.go. */
const PAUSE_MS = 10;
/** Time for a new client to settle on its node, and for which it must write again after a fault. */
const REST_MS = 1_500;
/** A system that has not recovered within this time is considered unable to recover. */
const BACK_MS_MAX = 60_000;

/** Drops the packets to and from a node's client port, as a broken network does. */
const cut: Fault["inject"] = (system, leader) => {
  const port = system.endpoints[leader]?.split(":").at(-1);
  const table = `table inet quorate_bench_${process.pid}`;
  const rules = ["saddr 127.0.0.1 tcp sport", "daddr 127.0.0.1 tcp dport"].map(
    (side) => `ip ${side} ${port} drop;`,
  );
  const nft = (input: string): void => void execFileSync("nft", [input]);
  nft(`${table} { chain input { type filter hook input priority 0; ${rules.join(" ")} }; }`);
  return async () => nft(`delete ${table}`);
};

const injections = {
  killedMs: faults.kill.inject,
  frozenMs: faults.freeze.inject,
  // A frozen process still accepts connections, but nothing answers in a dark zone.
  darkMs: (system, leader) => {
    const mends = [cut(system, leader), faults.freeze.inject(system, leader)];
    return async () => void (await Promise.all(mends.map((mend) => mend())));
  },
  cutMs: cut,
} satisfies Readonly<Record<string, Fault["inject"]>>;

/**
 * Measures the longest wait of one ordinary client, which knows all nodes and writes with a timeout of 5 s.
 * It needs `nft` and the permission to use it, so run it in a network namespace of its own.
 */
export const clientWait: Trial = {
  title: "the longest wait of one client",
  figures: {
    killedMs: "leader killed ms",
    frozenMs: "leader frozen ms",
    darkMs: "leader's zone dark ms",
    cutMs: "client cut from the leader ms",
  },
  seconds: (quick) => 70 * (quick ? TRIES.quick : TRIES.usual),
  run: async (installed, quick) => {
    const outcomes: Outcome<Figures>[] = [];
    for (const each of installed) outcomes.push(await waitsOf(each, quick ? TRIES.quick : TRIES.usual));
    return outcomes;
  },
};

async function waitsOf({ name, start }: Installed, tries: number): Promise<Outcome<Figures>> {
  if (name === "zookeeper") return { unmeasured: "the trial has no writer for it" };
  const client = name === "etcd" ? "its Go client, with pings every 10 s" : "the SDK, with default options";
  const runs: Figures[] = [];
  try {
    const program =
      name === "etcd" ? compiledGo("etcd-writer", mkdtempSync(join(tmpdir(), "wait-"))) : undefined;
    await using system = await start();
    for (let i = 0; i < tries; i++) {
      const run: Record<string, number> = {};
      for (const [figure, inject] of Object.entries(injections))
        run[figure] = await waitMs(system, inject, program);
      runs.push(run);
    }
  } catch (error) {
    return outcomeOf(client, runs, String(error));
  }
  return outcomeOf(client, runs);
}

async function waitMs(system: System, inject: Fault["inject"], program: string | undefined): Promise<number> {
  const { leader } = await system.status();
  const meter = new GapMeter();
  let writes = 0;
  const acknowledged = (): void => {
    writes += 1;
    meter.acknowledged();
  };
  const stop =
    program === undefined
      ? await writeWithSdk(system, acknowledged)
      : writeWithGo(program, system, acknowledged);
  let mend: (() => Promise<void>) | undefined;
  try {
    await eventually(() => writes > 0, "the first write", BACK_MS_MAX);
    await sleep(REST_MS);
    meter.takeLongest();
    mend = inject(system, leader);
    // A client that rotates through the nodes can succeed twice before it meets the fault.
    const enough = writes + REST_MS / PAUSE_MS / 2;
    await eventually(() => writes > enough, "writes after the fault", BACK_MS_MAX);
    return lengthMs(meter.takeLongest());
  } finally {
    await mend?.();
    await stop();
    await system.whole();
  }
}

async function writeWithSdk(system: System, acknowledged: () => void): Promise<() => Promise<void>> {
  const client = await (await sdkOf({ sdk: system.sdk })).connect(system.endpoints, {
    onStateChange: () => undefined,
  });
  const stop = repeat(async () => {
    await client.put("/bench/failover", "v").then(acknowledged, () => undefined);
    await sleep(PAUSE_MS);
  });
  return async () => {
    await stop();
    await client.close();
  };
}

function writeWithGo(program: string, system: System, acknowledged: () => void): () => Promise<void> {
  const writer = new TestProcess([program, system.endpoints.join(",")], { stdout: "pipe", stderr: "ignore" });
  writer.lines().on("line", acknowledged);
  return () => writer.kill();
}
