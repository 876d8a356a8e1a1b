import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { commandLine } from "../cli/cli-run.ts";
import { sdkOf, serverOf } from "./checkout.ts";
import { SingleNode } from "./node.ts";
import { probes, type Subject } from "./probes.ts";
import { type Broken, placeOf } from "./released.ts";

/** Name of the file that stores a release's probe results. */
export const BEHAVIOUR_FILE = "behaviour.json";

/** The result of each probe, by its name. */
export type Behaviour = Readonly<Record<string, unknown>>;

/** The timeout of every request, far above what a busy test machine needs. */
const TIMEOUT_MS = 60_000;

/** Runs the probes on the server, SDK and command line that are built in `root`. `work` is a new folder. */
export async function behaviourOf(root: string, work: string): Promise<Behaviour> {
  const { connect } = await sdkOf(root);
  const { runCli, memoryTerminal } = await commandLine(root);
  mkdirSync(work);
  const node = await SingleNode.start(join(work, "data"), [], serverOf(root));
  try {
    await using client = await connect(node.endpoint, {
      requestTimeoutMs: TIMEOUT_MS,
      connectTimeoutMs: TIMEOUT_MS,
    });
    const subject: Subject = {
      client,
      run: async (...args) => {
        const terminal = memoryTerminal({
          QUORATE_ENDPOINTS: node.endpoint,
          QUORATE_TIMEOUT: `${TIMEOUT_MS}ms`,
          QUORATE_CONTEXTS: join(work, "contexts.json"),
        });
        return { code: await runCli(args, terminal), stdout: terminal.stdout() };
      },
      file: (name, text) => {
        writeFileSync(join(work, name), text);
        return join(work, name);
      },
    };
    const results: Record<string, unknown> = {};
    for (const [name, probe] of Object.entries(probes)) results[name] = await probe(subject);
    return JSON.parse(JSON.stringify(results));
  } finally {
    await node.stop();
  }
}

/** Reports the behaviour recorded for a release that the current code no longer matches. */
export function brokenBehaviour(version: string, before: Behaviour, now: Behaviour): Broken[] {
  return Object.entries(before)
    .filter(([name, result]) => !isDeepStrictEqual(now[name], result))
    .map(([name, result]) => ({
      what: `${name}: ${JSON.stringify(now[name])} instead of ${JSON.stringify(result)}`,
      promised: placeOf(version, BEHAVIOUR_FILE),
    }));
}
