import { execFileSync } from "node:child_process";
import { basename } from "node:path";
import { root } from "../cli/cli-run.ts";
import { median } from "./statistics.ts";
import type { Table } from "./table.ts";

interface Load {
  readonly title: string;
  readonly keyword: "import" | "require";
  readonly name: string;
  /** The checkout in which the package is resolved. */
  readonly checkout: string;
}

interface Cost {
  readonly cpuMs: number;
  readonly residentMiB: number;
}

/**
 * Measures the CPU time and memory that loading the SDK adds to a new process, beside npm's etcd3 and the SDK
 * of the checkout `baseline`. Returns the medians of `runs` interleaved rounds.
 */
export function importCosts(runs: number, baseline?: string): Table {
  const sdk = { title: "quorate", name: "quorate", checkout: root };
  const packages = [
    sdk,
    ...(baseline === undefined ? [] : [{ ...sdk, title: basename(baseline), checkout: baseline }]),
    { title: "etcd3", name: "etcd3", checkout: root },
  ];
  const loads = (["import", "require"] as const).flatMap((keyword) =>
    packages.map((each): Load => ({ ...each, keyword })),
  );
  const costs = new Map<Load, Cost[]>(loads.map((load) => [load, []]));
  // The first round only warms caches.
  for (let run = 0; run <= runs; run += 1) {
    for (const load of loads) {
      const cost = costOf(load);
      if (run > 0) costs.get(load)?.push(cost);
    }
  }
  const rows = [...costs].map(([{ keyword, title }, measured]) => [
    `${keyword} ${title}`,
    median(measured.map(({ cpuMs }) => cpuMs)).toFixed(0),
    median(measured.map(({ residentMiB }) => residentMiB)).toFixed(1),
  ]);
  return [["package", "CPU ms", "added MiB"], ...rows];
}

function costOf({ keyword, name, checkout }: Load): Cost {
  const program = `const [cpu, resident] = [process.cpuUsage(), process.memoryUsage.rss()];
    ${keyword === "import" ? "await import" : "require"}("${name}");
    const { user, system } = process.cpuUsage(cpu);
    const residentMiB = (process.memoryUsage.rss() - resident) / 2 ** 20;
    console.log(JSON.stringify({ cpuMs: (user + system) / 1000, residentMiB }));`;
  const args = [`--input-type=${keyword === "import" ? "module" : "commonjs"}`, "-e", program];
  return JSON.parse(execFileSync(process.execPath, args, { cwd: checkout, encoding: "utf8" }));
}
