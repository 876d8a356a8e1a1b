import { KEY_TTL_MS_MAX } from "#common/key-ttl";
import { parseDurationMs } from "../../arguments/duration.ts";
import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { readInputFile } from "../../files/read-input.ts";
import { entryJson, PREVIOUS_NOTE } from "../../output/entry.ts";
import { historyJson } from "../../output/json.ts";
import { leaseId } from "../lease/lease-id.ts";

/** `quorate put KEY VALUE`: writes a key. If VALUE is `-`, reads it from stdin. */
export const put = defineCommand({
  name: "put",
  summary: "Write a key, from the command line, a file or stdin",
  details: "Values from a file or stdin are stored byte for byte, final newline included.",
  positionals: {
    key: { describe: "An absolute path", required: true, completes: "key" },
    value: { describe: "The value; - reads it from stdin" },
  },
  options: {
    file: {
      type: "string",
      short: "f",
      value: "FILE",
      completes: "file",
      describe: "Take the value from a file; - for stdin",
    },
    lease: { type: "string", value: "ID", completes: "lease", describe: "Attach the key to this lease" },
    ttl: {
      type: "string",
      value: "TIME",
      describe: "Delete the key after this time, up to 366d",
    },
    ifModRevision: {
      type: "string",
      value: "REVISION",
      describe:
        "Write only if the key was last changed at this revision; 0 means that the key must not exist",
    },
    sequential: { type: "boolean", describe: "Create KEY/<revision> instead" },
    previous: { type: "boolean", describe: "Include the previous value in structured output" },
    ...fenceOptions,
  },
  afterDashes: "value",
  examples: [
    ["quorate put /app/db postgres://db1", "Write a key"],
    ["quorate put /app/maintenance on --ttl 15m", "Write a key that expires"],
    ["quorate put /app/config --file config.json", "Write a file's content"],
    ["tar c etc | quorate put /app/etc -", "Store the output of a command"],
    ["quorate put /app/owner me --if-mod-revision 0", "Write only if the key does not exist"],
    ["quorate put /app/n -- -5", "Write a value that starts with a dash"],
  ],
  async run(argv, context) {
    const value = await readValue(argv.value, argv.file, context);
    const fenced = readFence(argv);
    if (argv.ttl !== undefined && argv.lease !== undefined) {
      throw new CommandFailure(exitCode.usage, "put: give either --ttl or --lease, not both");
    }
    const ttlMs = argv.ttl === undefined ? undefined : parseDurationMs("ttl", argv.ttl, KEY_TTL_MS_MAX);
    const lease = argv.lease === undefined ? undefined : leaseId(argv.lease, "lease");
    const ifModRevision = wholeNumber("if-mod-revision", argv.ifModRevision, 0);
    const { outcome, history } = await withClient(context, { session: "brief" }, async (client) => {
      const outcome = await client.put(argv.key, value, {
        sequential: argv.sequential,
        returnPrevious: argv.previous,
        lease,
        ttlMs,
        ...(ifModRevision === undefined ? {} : { ifModRevision }),
        ...fenced,
      });
      return { outcome, history: client.historyId };
    });
    if (argv.previous && !context.output.structured) context.terminal.error(PREVIOUS_NOTE);
    const { path: key, revision } = outcome;
    const previous = outcome.previous === undefined ? null : entryJson(outcome.previous);
    const granted = outcome.lease === undefined ? {} : { lease: outcome.lease };
    const written = { key, revision, ...granted, ...historyJson(history) };
    context.output.document(
      argv.previous ? { ...written, previous } : written,
      () => `${key} at revision ${revision}\n`,
    );
  },
});

async function readValue(
  given: string | undefined,
  file: string | undefined,
  { terminal, afterDashes = [] }: CommandContext,
): Promise<string | Uint8Array> {
  const values = [...(given === undefined ? [] : [given]), ...afterDashes];
  const [value] = values;
  if (values.length + (file === undefined ? 0 : 1) > 1) {
    throw new CommandFailure(exitCode.usage, "put takes one value; quote it if it contains spaces");
  }
  if (file === "-") return terminal.readInput();
  if (file !== undefined) return readInputFile(file, "--file");
  if (value === undefined) {
    throw new CommandFailure(
      exitCode.usage,
      "put: <value> is missing; specify a value, --file FILE, or - to read it from stdin",
    );
  }
  return value === "-" && given !== undefined ? terminal.readInput() : value;
}
