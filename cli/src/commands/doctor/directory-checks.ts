import type { Finding } from "#common/health/finding";
import { shellWord } from "#common/shell-word";
import { bytes } from "../../output/quantity.ts";
import { loadRepair } from "../../server-repair.ts";
import { dataDirectoryAt } from "../repair/node-folder.ts";
import { translateErrors } from "../repair/server-errors.ts";

/** The default of the server's --disk-space-min-bytes. */
const DISK_FREE_BYTES_MIN = 268_435_456;

/** Checks that a node could start with this data directory, and that enough disk space is free. */
export async function directoryFindings(path: string): Promise<Finding[]> {
  const directory = dataDirectoryAt(path);
  const { freeBytesOf, inspect } = loadRepair();
  const { identity, inUse, problems } = await translateErrors(async () => inspect(directory));
  const node = identity?.name ?? directory;
  const freeBytes = freeBytesOf(directory);
  const findings: Finding[] = inUse
    ? [
        {
          severity: "note",
          check: "directory",
          node,
          problem: "a running process is using this directory, so only its member identity was checked",
          advice:
            "Check the running node with `quorate doctor`, or only this one with `quorate doctor http://HOST:7402`.",
        },
      ]
    : problems.map((problem) => ({
        severity: "wrong",
        check: "directory",
        node,
        problem,
        advice: `\`quorate inspect ${shellWord(directory)}\` shows the details, and \`quorate runbook damaged-data-directory\` explains what to do.`,
      }));
  if (freeBytes === undefined || freeBytes >= DISK_FREE_BYTES_MIN) return findings;
  const problem = `${bytes(freeBytes)} are free on its disk, but ${bytes(DISK_FREE_BYTES_MIN)} must be free`;
  const advice = "Free some space before the node starts: `quorate runbook full-disk`.";
  return [...findings, { severity: "wrong", check: "disk", node, problem, advice }];
}
