import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { count } from "../../output/quantity.ts";
import { LeftAlone } from "./left-alone.ts";
import { quotaNotes } from "./quota-notes.ts";
import { transfer } from "./transfer.ts";

/** The differences between copying and moving. */
interface TransferWords {
  readonly name: string;
  readonly verb: string;
  readonly done: string;
  readonly move: boolean;
}

/** Defines a command that copies or moves a subtree in one transaction. */
export function transferCommand({ name, verb, done, move }: TransferWords) {
  return defineCommand({
    name,
    summary: `${verb} a key and everything below it, in one transaction`,
    details: `A key keeps its remaining time, or its lease. ${move ? "Locks and keys of sessions cannot be moved: the command names them, and fails" : "Locks and keys of sessions are left out, and named"}. Fails if the subtree is too large for one transaction, or if the source changes concurrently. Quotas stay at their paths.`,
    positionals: {
      from: {
        describe: "The key, or the root of a subtree",
        required: true,
        completes: "key",
        directory: true,
      },
      to: {
        describe: "The new key, or the new root of the subtree",
        required: true,
        completes: "key",
        directory: true,
      },
    },
    options: {
      overwrite: { type: "boolean", describe: "Proceed even if keys already exist at the destination" },
      ...fenceOptions,
    },
    examples: [[`quorate ${name} /app/blue /app/green`, `${verb} a subtree atomically`]],
    async run({ from, to, overwrite, ...argv }, context) {
      const fenced = readFence(argv);
      const { keys, revision } = await withClient(
        context,
        { session: "brief", uploads: true },
        async (client) => {
          const left = new LeftAlone();
          const transferring = transfer(client, { from, to, move, overwrite, fenced }, left);
          const { paths, revision } = await transferring.finally(() => {
            for (const line of left.lines({ hasLeasedOption: false })) context.terminal.error(line);
          });
          if (move)
            for (const line of await quotaNotes(client, { from, to }, paths)) context.terminal.error(line);
          return { keys: paths.length - left.keys, revision };
        },
      );
      context.output.document(
        { from, to, keys, revision },
        () => `${done} ${count(keys, "key")} at revision ${revision}\n`,
      );
    },
  });
}
