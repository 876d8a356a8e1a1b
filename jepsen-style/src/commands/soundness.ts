import type { CommandModule } from "yargs";
import { InputError } from "../checks/input-error.ts";
import { type Comparison, type Soundness, soundnessOf } from "../soundness/comparison.ts";
import { COMPARISONS } from "../soundness/references.ts";
import { EXIT_CODES } from "./exit-codes.ts";
import { ProgressLine } from "./progress-line.ts";

/** Histories to compare between two progress updates. */
const HISTORIES_PER_STEP = 1_000;

interface SoundnessArguments {
  readonly histories: number;
  readonly seed: number;
  readonly model: string | undefined;
}

/** `quorate-jepsen soundness`: compares the checker with a brute-force test of linearizability. */
export const soundnessCommand: CommandModule<object, SoundnessArguments> = {
  command: "soundness",
  describe: "Compare the checker's verdicts with a brute-force search, on many small histories",
  builder: (yargs) =>
    yargs
      .option("histories", { type: "number", default: 100_000, describe: "Number of histories per model" })
      .option("seed", { type: "number", default: 0, describe: "Seed of the first history" })
      .option("model", { choices: Object.keys(COMPARISONS), describe: "Run only this comparison" })
      .check(({ histories, seed }) => {
        if (!Number.isSafeInteger(histories) || histories < 1) {
          throw new InputError(`--histories: expected a positive whole number, found ${histories}`);
        }
        if (!Number.isSafeInteger(seed))
          throw new InputError(`--seed: expected a whole number, found ${seed}`);
        return true;
      })
      .example("$0 soundness --model bank --histories 1000000", "Check a million bank histories")
      .epilogue("Exit codes: 0 all verdicts agree, 1 at least one verdict differs."),
  handler: ({ histories, seed, model }) => {
    for (const [name, compare] of Object.entries(COMPARISONS)) {
      if (model !== undefined && model !== name) continue;
      const { ok, illegal, disagreement } = compareAll(name, compare, seed, histories);
      console.log(`${name.padEnd(24)}  ${ok} ok, ${illegal} illegal`);
      if (disagreement === undefined) continue;
      const { found, expected, describe } = disagreement.comparison;
      console.log(`seed ${disagreement.seed}: found ${found}, expected ${expected}\n${describe()}`);
      process.exitCode = EXIT_CODES.illegal;
    }
  },
};

function compareAll(
  name: string,
  compare: (seed: number) => Comparison,
  firstSeed: number,
  histories: number,
): Soundness {
  const progress = new ProgressLine(process.stderr);
  let total: Soundness = { ok: 0, illegal: 0, disagreement: undefined };
  for (let done = 0; done < histories && total.disagreement === undefined; done += HISTORIES_PER_STEP) {
    const next = soundnessOf(compare, firstSeed + done, Math.min(HISTORIES_PER_STEP, histories - done));
    total = { ...next, ok: total.ok + next.ok, illegal: total.illegal + next.illegal };
    progress.show(`${name}: ${total.ok + total.illegal} of ${histories} histories`);
  }
  progress.end();
  return total;
}
