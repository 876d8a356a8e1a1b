import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { EXIT_CODES, fail } from "../../simulator/commands/arguments.ts";
import { plantedBugs } from "./bugs.ts";
import { type Detection, detect, detectInRun } from "./detection.ts";

const known = plantedBugs.map(({ name }) => name);
const given = await yargs(hideBin(process.argv))
  .scriptName("npm run planted-bugs --")
  .usage("$0 [names..]\n\nBuilds real servers with one bug each, which quorate-jepsen must find.")
  .option("default-run", {
    type: "boolean",
    describe: "make one run with the default workloads and faults instead",
  })
  .example("$0 early-expiry --default-run", "check that a plain run finds this bug")
  .epilogue(`Bugs: ${known.join(", ")}.\nExit code: 0 all caught, 1 some not, 3 unusable arguments.`)
  .strictOptions()
  .fail(fail)
  .version(false)
  .parse();

const names = given._.map(String);
const unknown = names.filter((name) => !known.includes(name));
if (unknown.length > 0) fail(`no such bug: ${unknown.join(", ")}; --help lists them`);

function print(name: string, run: string, { isCaught, reason }: Detection): void {
  console.log(`${name.padEnd(24)}${run.padEnd(20)}${isCaught ? "caught" : "NOT CAUGHT"}: ${reason}`);
  if (!isCaught) process.exitCode = EXIT_CODES.violated;
}

for (const bug of plantedBugs.filter(({ name }) => names.length === 0 || names.includes(name))) {
  if (given.defaultRun) print(bug.name, "default run", await detectInRun(bug, []));
  else {
    for (const workload of bug.workloads) {
      const detection = await detect(bug, workload);
      print(bug.name, `${workload}, ${detection.seconds} s`, detection);
    }
  }
}
