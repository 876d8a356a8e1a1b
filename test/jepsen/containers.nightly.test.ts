import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { expect, test, vi } from "vitest";
import { skipUnless } from "../runbooks/needed-tool.ts";
import { findEngine, IMAGE } from "./engine.ts";
import { JepsenRun } from "./jepsen-run.ts";

/** A run creates four containers, and the vfs storage driver copies the whole image for each. */
const START_TIMEOUT_MS = 600_000;
vi.setConfig({ testTimeout: START_TIMEOUT_MS + 300_000 });

const found = findEngine();
const missing = `neither docker nor podman runs an image ${IMAGE}, which \`docker build --tag ${IMAGE} .\` makes`;

/** A run in containers, with access to the resources that it created. */
class ContainerRun extends JepsenRun {
  readonly #label: string;

  constructor(...args: string[]) {
    const label = `quorate-test=${randomUUID()}`;
    const { engine = "", createOptions = "" } = found ?? {};
    const options = ["--engine", engine, `--create-options=--label ${label} ${createOptions}`];
    super("--with", "containers", ...options, ...args);
    this.#label = label;
  }

  /** The run's containers, including stopped ones. */
  get containers(): string[] {
    const args = ["ps", "--all", "--quiet", "--filter", `label=${this.#label}`];
    const { stdout } = spawnSync(found?.engine ?? "", args, { encoding: "utf8" });
    return stdout.split("\n").filter((line) => line !== "");
  }
}

test("a run kills, pauses and disconnects containers, checks the history, and removes them", async (context) => {
  skipUnless(found !== undefined, context, missing);
  const faults = ["--nemesis", "kill,pause,partition"];
  await using run = new ContainerRun(...faults, "--time-limit", "20", "--rate", "50", "--seed", "11");
  const { code, output } = await run.end();
  expect(run.results.verdict, output).toBe("ok");
  expect(code).toBe(0);
  expect(run.containers).toEqual([]);
});

test("a run detects stale reads from a disconnected container, through clients pinned to it", async (context) => {
  skipUnless(found !== undefined, context, missing);
  const faults = [
    "--workload",
    "register",
    "--nemesis",
    "partition-leader",
    "--unsafe-test",
    "skip-read-index",
  ];
  await using run = new ContainerRun(...faults, "--time-limit", "15", "--rate", "200", "--seed", "11");
  const { code, output } = await run.end();
  expect(run.results.verdict, output).toBe("illegal");
  expect(code).toBe(1);
});

test("an interrupted run removes its containers", async (context) => {
  skipUnless(found !== undefined, context, missing);
  await using run = new ContainerRun("--nemesis", "none");
  await run.begun(START_TIMEOUT_MS);
  expect(run.containers).toHaveLength(3);
  await run[Symbol.asyncDispose]();
  expect(run.containers).toEqual([]);
});
