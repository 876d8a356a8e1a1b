// The last step of `.ci/run`: main.ts [--require-tools [--except TOOL]…] REPORT.json…
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { optionalTools } from "./optional-tools.ts";
import { judge, type Report } from "./verdict.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));
const { values, positionals } = parseArgs({
  options: { "require-tools": { type: "boolean" }, except: { type: "string", multiple: true } },
  allowPositionals: true,
});
const excepted = values.except ?? [];
const names = optionalTools.map(({ name }) => name);
if (positionals.length === 0 || excepted.some((name) => !names.includes(name))) {
  console.error(`expected JSON reports of vitest, and after --except one of: ${names.join(", ")}`);
  process.exit(2);
}

const reports = positionals.map((file): Report => JSON.parse(readFileSync(file, "utf8")));
const isRequired = (name: string): boolean => values["require-tools"] === true && !excepted.includes(name);
const { notes, problems, summary } = judge(reports, root, optionalTools, isRequired);
for (const note of notes) console.log(`note: ${note}`);
for (const problem of problems) console.log(`error: ${problem}`);
if (problems.length > 0) {
  console.log("test/ci/optional-tools.ts lists the tools, and the tests that may be skipped without each.");
  process.exitCode = 1;
}
console.log(summary);
