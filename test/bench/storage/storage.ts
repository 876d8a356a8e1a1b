import { readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { root } from "../../cli/cli-run.ts";
import { withSection } from "../comparison/document.ts";
import { oneOf, positive } from "../comparison/options.ts";
import { installedEtcd } from "../systems/etcd.ts";
import { table } from "../table.ts";
import { type Figures, type Measure, type StorageCase, storageCases } from "./figures.ts";
import { type Filling, largeStoreCases } from "./large-store.ts";
import { etcd, quorate } from "./products.ts";
import { type StorageResults, storageSection, storageTable } from "./report.ts";
import { slowDiskCases } from "./slow-disk.ts";
import { smallValueCases } from "./small-values.ts";

const DOCUMENT = join(root, "test/bench/RESULTS.md");
const caseNames = Object.keys(storageCases) as StorageCase[];

const USAGE = `npm run bench -- storage [options]
  --peers etcd        compare Quorate with etcd; by default it is measured alone
  --cases a,b         only these cases of those below
  --megabytes 1000    size of the large store's values; TMPDIR needs five times as much
  --batch 1           puts in each call that fills it, up to 64; transactions fill it faster
  --output FILE       also write the results as JSON
  --from FILE         take the results from such a file instead of measuring
  --write             put the results into test/bench/RESULTS.md; a run without etcd has its own table

Cases:
${caseNames.map((name) => `  ${name.padEnd(20)}${storageCases[name]}`).join("\n")}

etcd, etcdctl, etcdutl and cc are taken from PATH.`;

/** Benchmarks slow disks and a large store. A failed case is noted and does not stop the others. */
export async function benchStorage(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      peers: { type: "string", default: "" },
      cases: { type: "string", default: caseNames.join(",") },
      megabytes: { type: "string", default: "1000" },
      batch: { type: "string", default: "1" },
      output: { type: "string" },
      from: { type: "string" },
      write: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  const withEtcd = oneOf(["etcd"], values.peers).length > 0;
  const filling = {
    megabytes: positive("megabytes", values.megabytes),
    batch: positive("batch", values.batch),
  };
  const results: StorageResults =
    values.from === undefined
      ? await measured(oneOf(caseNames, values.cases), filling, withEtcd)
      : JSON.parse(readFileSync(values.from, "utf8"));
  process.stdout.write(`${[table(storageTable(results)), ...results.notes].join("\n")}\n`);
  if (values.output !== undefined) writeFileSync(values.output, `${JSON.stringify(results, undefined, 2)}\n`);
  if (values.write) {
    const [heading, text] = storageSection(results);
    const old = readFileSync(DOCUMENT, "utf8");
    const headed = old.includes(`\n${heading}\n`) ? old : `${old}\n${heading}\n`;
    writeFileSync(DOCUMENT, withSection(headed, heading, text));
  }
}

async function measured(cases: StorageCase[], filling: Filling, withEtcd: boolean): Promise<StorageResults> {
  const products = [{ title: "Quorate", product: quorate }];
  if (withEtcd) products.push({ title: (await installedEtcd()).title, product: etcd });
  const systems: StorageResults["systems"][number][] = [];
  const notes: string[] = [];
  for (const { title, product } of products) {
    const figures: Figures = {};
    const measure: Measure = async (covered, measurement) => {
      const chosen = covered.filter((name) => cases.includes(name)).join(", ");
      if (chosen === "") return;
      process.stderr.write(`${title}: ${chosen} …\n`);
      try {
        Object.assign(figures, await measurement());
      } catch (error) {
        const why = error instanceof Error ? error.message : String(error);
        notes.push(`Not measured for ${title}: ${chosen}: ${why.replace(/\s+/g, " ")}`);
        process.stderr.write(`${notes.at(-1)}\n`);
      }
    };
    await slowDiskCases(product, measure);
    await smallValueCases(product, measure);
    await largeStoreCases(product, filling, measure);
    systems.push({ title, figures });
  }
  const machine = { processors: cpus().length, model: cpus()[0]?.model ?? "", node: process.version };
  return { date: new Date().toISOString(), machine, ...filling, cases, systems, notes };
}
