import { exportMetadata } from "#common/backup/exported-key";
import type { WatchEvent } from "#sdk";
import { parseDurationMs } from "../../arguments/duration.ts";
import { isSelected } from "../../arguments/prefix.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { changeJson, PREVIOUS_NOTE, valueJson, valueLine } from "../../output/entry.ts";
import { historyJson } from "../../output/json.ts";
import type { Output } from "../../output/output.ts";
import { type ProgramInput, runProgram } from "../../programs/run-program.ts";
import { interruptedBefore, untilInterrupted } from "../../signals/interruption.ts";
import { wholeStore } from "../keys/foreign-names.ts";
import { warnOfEtcdPrefix } from "../keys/listing.ts";
import { readOptionalCommand } from "../lock/hold-options.ts";

/** `quorate watch PATH`: prints changes as they happen, until Ctrl-C. */
export const watch = defineCommand({
  name: "watch",
  summary: "Print changes as they happen, or run a command for each, until Ctrl-C",
  details:
    "The command after -- runs once for each event, in order, with QUORATE_EVENT_KIND (put or delete), QUORATE_EVENT_KEY, QUORATE_EVENT_REVISION and QUORATE_EVENT_USER (empty if unknown) in its environment, and the new value on stdin. If the command fails, the watch stops and returns the command's exit code, unless you pass --keep-going.",
  positionals: {
    path: {
      describe: "The key, or the root of a subtree",
      required: true,
      completes: "key",
      directory: "if recursive",
    },
  },
  options: {
    recursive: { type: "boolean", short: "r", describe: "Also watch everything below the key" },
    initial: { type: "boolean", describe: "Print the current entries first" },
    fromRevision: {
      type: "string",
      value: "REVISION",
      describe: "Start with the changes of this revision; cannot be combined with --initial",
    },
    previous: { type: "boolean", describe: "Include the previous value in structured output" },
    events: {
      type: "string",
      value: "KIND",
      choices: ["put", "delete"],
      describe: "Show only events of this kind",
    },
    relist: {
      type: "boolean",
      describe:
        "If missed changes have been compacted, print the difference from the current state instead of failing",
    },
    progress: { type: "boolean", describe: "Print the current revision after a few seconds without events" },
    wait: {
      type: "string",
      value: "TIME",
      describe: "Exit with 3 if no node serves the watch for this long (default: 30s)",
    },
    count: { type: "string", short: "n", value: "COUNT", describe: "Exit after this many events" },
    keepGoing: { type: "boolean", short: "k", describe: "Continue when the command fails" },
  },
  afterDashes: "command…",
  examples: [
    ["quorate watch /app --recursive", "Follow a subtree"],
    [
      "quorate watch /app -r --initial -o jsonl",
      "Print the current entries and then every change, for a script",
    ],
    [
      "quorate watch /app/nginx.conf --initial -- ./reload.sh",
      "Run a reload command for each new value, passing the value on stdin",
    ],
    [
      "quorate watch /app -r --from-revision 42 --history 0123456789abcdef",
      "Print every change since revision 42, or fail if the cluster has lost its data",
    ],
  ],
  async run(argv, context) {
    const fromRevision = wholeNumber("from-revision", argv.fromRevision, 1);
    const countMax = wholeNumber("count", argv.count, 1);
    if (argv.initial && fromRevision !== undefined) {
      throw new CommandFailure(exitCode.usage, "--initial and --from-revision cannot be combined");
    }
    const unservedTimeoutMs = argv.wait === undefined ? undefined : parseDurationMs("wait", argv.wait);
    const command = readOptionalCommand(context.afterDashes);
    if (argv.recursive) warnOfEtcdPrefix(argv.path, context.terminal);
    if (argv.path.includes("*"))
      context.terminal.error(
        "quorate: warning: * is not a wildcard in a path; to watch a subtree, pass its root and --recursive",
      );
    if (argv.previous && !context.output.structured) context.terminal.error(PREVIOUS_NOTE);
    let count = 0;
    const interruptedBy = await untilInterrupted(context.terminal, (signal) =>
      withClient(context, { session: "none", signal }, async (client) => {
        const events = client.watch(context.prefix === "" ? wholeStore : argv.path, {
          recursive: argv.recursive,
          initial: argv.initial,
          previous: argv.previous,
          signal,
          progress: true,
          onCompacted: argv.relist ? "relist" : "fail",
          ...(argv.events === undefined ? {} : { events: [argv.events] }),
          ...(unservedTimeoutMs === undefined ? {} : { unservedTimeoutMs }),
          ...(fromRevision === undefined ? {} : { fromRevision }),
        });
        for await (const event of events) {
          if (event.kind === "progress") {
            if (argv.progress) await printProgress(context.output, event.revision, events.history);
            continue;
          }
          if (!isSelected(context.prefix, event.path)) continue;
          if (command === undefined) await printEvent(context.output, event, events.history);
          else {
            const code = await runProgram(command, inputOf(event), signal);
            if (signal.aborted) break;
            if (code !== exitCode.ok) {
              context.terminal.error(`quorate: ${command[0]} exited with ${code} for ${event.path}`);
              if (!argv.keepGoing) return context.exitWith(code);
            }
          }
          count += 1;
          if (countMax !== undefined && count >= countMax) break;
        }
      }),
    );
    // Ctrl-C counts as success unless `--count` was given.
    if (interruptedBy !== undefined && countMax !== undefined && count < countMax) {
      throw interruptedBefore(`event ${count + 1} of ${countMax}`, interruptedBy);
    }
  },
});

/** Converts an event to the input of the command that runs for it. */
function inputOf({ kind, path, revision, user, entry }: WatchEvent): ProgramInput {
  const environment = {
    QUORATE_EVENT_KIND: kind,
    QUORATE_EVENT_KEY: path,
    QUORATE_EVENT_REVISION: String(revision),
    QUORATE_EVENT_USER: user,
  };
  return { environment, input: entry?.value };
}

/** Prints the progress of the watch: `REVISION PROGRESS`, or a document. */
function printProgress(output: Output, revision: number, history: string | undefined): Promise<void> {
  return output.event(
    () => ({ kind: "progress", revision, ...historyJson(history) }),
    () => `${revision}\tPROGRESS\n`,
  );
}

/** Prints one event: tab-separated `REVISION PUT|DELETE KEY VALUE USER`, or a document. */
function printEvent(output: Output, event: WatchEvent, history: string | undefined): Promise<void> {
  const { kind, revision, path, user, entry } = event;
  const value = entry === undefined ? "" : valueLine(entry.value);
  const known = user !== "" ? [value, user] : entry === undefined ? [] : [value];
  return output.event(
    () => eventJson(event, history),
    () => `${[revision, kind.toUpperCase(), path, ...known].join("\t")}\n`,
  );
}

function eventJson(event: WatchEvent, history: string | undefined): object {
  const { kind, revision, path, entry, previous, synthesized } = event;
  return {
    kind,
    key: path,
    revision,
    ...changeJson(event),
    ...historyJson(history),
    ...(synthesized ? { synthesized } : {}),
    ...(entry === undefined ? {} : { ...valueJson(entry.value), ...exportMetadata(entry) }),
    ...(previous === undefined
      ? {}
      : { previous: { ...valueJson(previous.value), ...exportMetadata(previous) } }),
  };
}
