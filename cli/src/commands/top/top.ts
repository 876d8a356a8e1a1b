import { setTimeout as sleep } from "node:timers/promises";
import { parseDurationMs } from "../../arguments/duration.ts";
import { resolveConnection } from "../../client/reserved.ts";
import { Surveyor } from "../../cluster/survey.ts";
import { defineCommand } from "../../command.ts";
import { untilInterrupted } from "../../signals/interruption.ts";
import { listenForKeys } from "../dev/keys.ts";
import { activityBetween } from "./activity.ts";
import { activityLines } from "./activity-text.ts";
import { FullScreen } from "./full-screen.ts";

/** The line width used when stdout is not a terminal. */
const COLUMNS_USUAL = 80;
const INTERVAL_MS_USUAL = 2_000;
/** The delay before the first display, in milliseconds. Computing rates takes two polls. */
const FIRST_MS = 500;

/** `quorate top`: shows live node activity until the user presses Ctrl-C or `q`. */
export const top = defineCommand({
  name: "top",
  summary: "Show current rates, latency, lag and the load of each application",
  details:
    "Runs until q or Ctrl-C. P50 and P99 are operation latencies at the node, sampled for one operation in sixteen; LOG P99 is the latency of log writes. Applications are ranked by their calls and bytes; one without a name appears as its host. With authentication on, most columns require an administrator.",
  options: {
    interval: {
      type: "string",
      short: "n",
      value: "TIME",
      describe: "Refresh interval (default: 2s), or the sampling time for --once (default: 500ms)",
    },
    once: { type: "boolean", describe: "Print once, and exit" },
  },
  examples: [
    ["quorate top --once --interval 5s", "Find out which application loads the cluster"],
    [
      "quorate top --once --output json",
      'Print JSON of the form {"time", "leader", "nodes": [{name, role, operationsPerSecond, p99Ms, lag…}], "applications", "operations", "leaderships"…}',
    ],
  ],
  async run(argv, { options, output, terminal }) {
    const given = argv.interval === undefined ? undefined : parseDurationMs("interval", argv.interval);
    const intervalMs = given ?? INTERVAL_MS_USUAL;
    await using surveyor = await Surveyor.open(await resolveConnection(options));
    const columns = (): number => terminal.columns ?? COLUMNS_USUAL;
    if (argv.once) {
      const before = await surveyor.poll();
      await sleep(given ?? FIRST_MS);
      const activity = activityBetween(before, await surveyor.poll());
      output.document(
        activity,
        () => text(activityLines(activity, columns(), output.colors)),
        activity.nodes,
      );
      return;
    }
    const enough = new AbortController();
    const quit = (): void => enough.abort();
    using screen = terminal.interactive && !output.structured ? new FullScreen(terminal) : undefined;
    const keys = screen === undefined ? undefined : listenForKeys({ quit, restart: () => {} });
    try {
      await untilInterrupted(terminal, async (interrupted) => {
        const signal = AbortSignal.any([interrupted, enough.signal]);
        let before = await surveyor.poll();
        for (let waitMs = Math.min(intervalMs, FIRST_MS); ; waitMs = intervalMs) {
          await sleep(waitMs, undefined, { signal }).catch(() => undefined);
          if (signal.aborted) return;
          const now = await surveyor.poll();
          const activity = activityBetween(before, now);
          before = now;
          const lines = activityLines(activity, columns(), output.colors);
          if (screen === undefined)
            await output.event(
              () => activity,
              () => text([...lines, ""]),
            );
          else screen.draw(lines);
        }
      });
    } finally {
      keys?.close();
    }
  },
});

function text(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}
