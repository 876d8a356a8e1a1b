import { faultKinds } from "./fault-kinds.ts";
import type { SimulationOptions } from "./options.ts";
import { allThemes } from "./theme-kinds.ts";
import { allWorkloads } from "./workload-kinds.ts";

/** Options that are the same in every run, on purpose. */
const constant: ReadonlySet<string> = new Set(["heartbeatMs", "livenessMs"]);

/**
 * Tracks the options used across runs, to report those that never varied and the kinds that never occurred.
 */
export class UnusedOptions {
  readonly #values = new Map<string, Set<string>>();
  /** How many runs have set each option, and how many there were. */
  readonly #counts = new Map<string, number>();
  #runs = 0;
  readonly #themes = new Set<string>();
  readonly #workloads = new Set<string>();
  readonly #faults = new Set<string>();

  add({ theme, workloads, faults, ...options }: SimulationOptions): void {
    this.#runs += 1;
    this.#themes.add(theme);
    for (const kind of workloads) this.#workloads.add(kind);
    for (const kind of Object.keys(faults)) this.#faults.add(kind);
    this.#addValues("", options);
  }

  #addValues(prefix: string, options: object): void {
    for (const [name, value] of Object.entries(options)) {
      const path = `${prefix}${name}`;
      if (typeof value === "object" && value !== null && !Array.isArray(value)) {
        this.#addValues(`${path}.`, value);
        continue;
      }
      const values = this.#values.get(path) ?? new Set();
      this.#counts.set(path, (this.#counts.get(path) ?? 0) + 1);
      this.#values.set(path, values.add(JSON.stringify(value)));
    }
  }

  /** Returns one report line for each category of options that was not fully exercised. */
  text(): string[] {
    const fixed = [...this.#values].flatMap(([path, values]) =>
      values.size > 1 || this.#counts.get(path) !== this.#runs || constant.has(path) ? [] : [path],
    );
    const found = {
      themes: allThemes.filter((kind) => !this.#themes.has(kind)),
      workloads: allWorkloads.filter((kind) => !this.#workloads.has(kind)),
      faults: faultKinds.filter((kind) => !this.#faults.has(kind)),
      "options that never varied": fixed,
    };
    return Object.entries(found).flatMap(([what, names]) =>
      names.length === 0 ? [] : [`unused ${what}: ${names.join(", ")}`],
    );
  }
}
