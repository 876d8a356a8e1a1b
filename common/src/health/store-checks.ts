import { count } from "../format.ts";
import { wholeStore } from "../pathless-keys.ts";
import { eachPermitted } from "../recipes/each-limited.ts";
import { jobOfRecord } from "../recipes/job-record.ts";
import { QueuePaths, queueOfDeadLetter } from "../recipes/message-queues.ts";
import { groupOfAssignment } from "../recipes/partition-groups.ts";
import { searchPaths } from "../recipes/path-search.ts";
import { shellWord } from "../shell-word.ts";
import type { Finding } from "./finding.ts";
import { jobProblems, readJob } from "./jobs.ts";
import { partitionFindings, unownedWork } from "./partition-checks.ts";
import { ruleFindings } from "./rule-checks.ts";
import type { StoreReader } from "./store-reader.ts";

/** When the search for recipes gives up. It takes a second or two on a typical cluster. */
const searchLimits = { pagesMax: 300, foundMax: 2_000 };
/** The most dead letters that are counted in one queue. */
const LETTERS_MAX = 1_000;

/** A kind of recipe that can need attention. */
interface RecipeCheck {
  /** Returns the path of the recipe that a key reveals, if any. */
  readonly match: (key: string) => string | undefined;
  readonly check: (reader: StoreReader, paths: readonly string[]) => Promise<Checked>;
}

interface Checked {
  readonly found: readonly Finding[];
  /** False if the user may not read all of the recipes. */
  readonly isAll: boolean;
}

const recipeChecks: readonly RecipeCheck[] = [
  { match: jobOfRecord, check: (reader, keys) => eachOf(keys, (key) => jobFindings(reader, key)) },
  {
    match: queueOfDeadLetter,
    check: (reader, queues) => eachOf(queues, (queue) => deadLetterFindings(reader, queue)),
  },
  {
    match: groupOfAssignment,
    async check(reader, roots) {
      const { found, isAll } = await eachPermitted(roots, (root) => unownedWork(reader, root));
      return { found: await partitionFindings(reader, found), isAll };
    },
  },
];

/**
 * Runs the checks of `quorate doctor` and the console that read the store: deny rules, and the jobs, dead letters
 * and partitions that the user may see. Never rejects: a finding says what could not be checked.
 */
export async function checkStore(reader: StoreReader): Promise<Finding[]> {
  const findings: Finding[] = [];
  try {
    findings.push(...ruleFindings(await reader.roles()));
    const paths = recipeChecks.map(() => new Set<string>());
    const collect = (key: string): string | undefined => {
      for (const [kind, { match }] of recipeChecks.entries()) {
        const path = match(key);
        if (path === undefined) continue;
        paths[kind]?.add(path);
        return path;
      }
      return undefined;
    };
    let { isAll } = await searchPaths(reader.names, wholeStore, collect, searchLimits);
    for (const [kind, { check }] of recipeChecks.entries()) {
      const checked = await check(reader, [...(paths[kind] ?? [])].sort().slice(0, searchLimits.foundMax));
      findings.push(...checked.found);
      isAll &&= checked.isAll;
    }
    return isAll ? findings : [...findings, incomplete];
  } catch (error) {
    return [...findings, failed(error instanceof Error ? error.message : String(error))];
  }
}

async function eachOf(
  paths: readonly string[],
  check: (path: string) => Promise<Finding[]>,
): Promise<Checked> {
  const { found, isAll } = await eachPermitted(paths, check);
  return { found: found.flat(), isAll };
}

async function jobFindings(reader: StoreReader, key: string): Promise<Finding[]> {
  const job = await readJob(reader, key);
  return (job === undefined ? [] : jobProblems(job, Date.now())).map(({ problem, advice }) => ({
    severity: "risky",
    check: "jobs",
    node: null,
    problem: `the job ${key} ${problem}`,
    advice,
  }));
}

async function deadLetterFindings(reader: StoreReader, queue: string): Promise<Finding[]> {
  const { nodes, more } = await reader.list(new QueuePaths(queue).dead, {
    keysOnly: true,
    limit: LETTERS_MAX,
  });
  const letters = nodes.filter(({ entry }) => entry !== undefined).length;
  if (letters === 0) return [];
  return [
    {
      severity: "risky",
      check: "dead-letters",
      node: null,
      problem: `the queue ${queue} has ${more ? "more than " : ""}${count(letters, "dead letter")}`,
      advice: `\`quorate queue dead ${shellWord(queue)}\` shows why. Then retry them with \`quorate queue redrive\`, or delete them with \`quorate queue discard\`.`,
    },
  ];
}

const incomplete: Finding = {
  severity: "note",
  check: "work-search",
  node: null,
  problem: "only some of the keys were searched for jobs, dead letters and partitions",
  advice: "`quorate cron ls` checks all jobs, and `quorate queue dead KEY` one queue.",
};

function failed(reason: string): Finding {
  return {
    ...incomplete,
    severity: "risky",
    problem: `jobs, dead letters and partitions could not be checked: ${reason}`,
    advice: "Check again once the cause is gone.",
  };
}
