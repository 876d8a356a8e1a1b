import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { root } from "../../cli/cli-run.js";
import { eventually } from "../../cluster/eventually.js";
import { throughSdk } from "../drivers/quorate.js";
import { spawnFollower } from "../systems/follower.js";
import { QuorateSystem } from "../systems/quorate.js";
import { type Table, table } from "../table.js";
import { microsByStage, STAGES, type Stage } from "./stages.js";
import { difference, type ThreadTimes, threadTimes } from "./threads.js";

const USAGE = `npm run bench -- --profile [options]: microseconds of a put, by process and by what it is spent on
  --in-flight 1000    puts in flight
  --seconds 8         time that is profiled`;

const RECORDER = new URL("recorder.js", import.meta.url).href;
/** Not the shipped bundle: the folder of each function determines its stage. */
const SERVER = join(root, "server/dist/main.js");
const WARM_UP_MS = 3_000;

/** What one process did while it was profiled. */
interface Profiled {
  readonly name: string;
  readonly stages: ReadonlyMap<Stage, number>;
  readonly kernel: ThreadTimes;
}

/** Shows where the time of a put goes, in each process involved. */
export async function benchProfile(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      "in-flight": { type: "string", default: "1000" },
      seconds: { type: "string", default: "8" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  const dir = mkdtempSync(join(tmpdir(), "profiles-"));
  // Applies to servers and load alike: they inherit the environment of this process.
  process.env.NODE_OPTIONS = `--import=${RECORDER}`;
  process.env.QUORATE_PROFILES = dir;
  await using system = await QuorateSystem.start({ program: SERVER });
  const { endpoints, pids } = system;
  const { leader } = await system.status();
  const load = throughSdk.load({
    scenario: "put",
    size: Number(values["in-flight"]),
    dir,
    endpoints,
    leader: endpoints[leader] ?? "",
    warmUpMs: WARM_UP_MS,
    measuredMs: Number(values.seconds) * 1_000,
  });
  const child = spawnFollower(load.command, { stdio: ["ignore", "pipe", "inherit"] });
  const processes = [
    ...pids.map((pid, i) => ({ pid, name: i === leader ? "leader" : `follower ${i + 1}` })),
    { pid: child.pid ?? 0, name: "load" },
  ];
  const looks: ThreadTimes[][] = [];
  const markers = [load.begins, load.ends];
  let output = "";
  child.stdout?.setEncoding("utf8").on("data", (text: string) => {
    output += text;
    for (let next = markers[looks.length]; next && output.includes(next); next = markers[looks.length]) {
      looks.push(processes.map(({ pid }) => threadTimes(pid)));
      for (const { pid } of processes) process.kill(pid, "SIGUSR2");
    }
  });
  await once(child, "close");
  const [before = [], after = []] = looks;
  const profiled: Profiled[] = [];
  for (const [i, { pid, name }] of processes.entries()) {
    const [from, to] = [before[i], after[i]];
    if (from === undefined || to === undefined) throw new Error("the load did not come to its end");
    const stages = microsByStage(await readProfile(join(dir, `${pid}.json`)));
    profiled.push({ name, stages, kernel: difference(to, from) });
  }
  const puts = load.micros(output).length;
  process.stdout.write(
    `Microseconds of each of ${puts.toLocaleString("en")} puts\n${table(byStage(profiled, puts))}\n`,
  );
}

/** A profile, once it is completely written. */
async function readProfile(file: string): Promise<Profiler.Profile> {
  let profile: Profiler.Profile | undefined;
  await eventually(() => {
    if (!existsSync(file)) return false;
    try {
      profile = JSON.parse(readFileSync(file, "utf8")) as Profiler.Profile;
    } catch {
      // Only partly written yet.
    }
    return profile !== undefined;
  }, `the profile ${file}`);
  return profile ?? { nodes: [], startTime: 0, endTime: 0 };
}

/**
 * Processor time. The kernel counts that of the JavaScript thread, and the samples divide it among the
 * stages. For comparison, the total by the samples alone: lower when the machine is so busy that samples are
 * missed.
 */
function byStage(profiled: readonly Profiled[], puts: number): Table {
  const line = (title: string, of: (each: Profiled) => number): string[] => {
    const micros = profiled.map((each) => of(each) / puts);
    return [
      title,
      ...[...micros, micros.reduce((sum, each) => sum + each, 0)].map((each) => each.toFixed(2)),
    ];
  };
  const sampled = ({ stages }: Profiled): number =>
    STAGES.reduce((sum, stage) => sum + (stages.get(stage) ?? 0), 0);
  const share = (each: Profiled, stage: Stage): number => (each.stages.get(stage) ?? 0) / sampled(each);
  return [
    ["", ...profiled.map(({ name }) => name), "together"],
    ...STAGES.map((stage) => line(stage, (each) => share(each, stage) * each.kernel.main)),
    line("other threads: collector, compiler, disk", ({ kernel }) => kernel.others),
    line("all of these", ({ kernel }) => kernel.main + kernel.others),
    line("the same by the samples alone", (each) => sampled(each) + each.kernel.others),
    line("waited for a processor", ({ kernel }) => kernel.waiting),
  ];
}
