import type { MutationOptions } from "#sdk";
import type { Options } from "../../arguments/option.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import type { CommandContext } from "../../command.ts";
import { reportRemoved } from "../../output/removal-note.ts";
import { openConfig } from "./documents.ts";
import { checkFlags } from "./flags.ts";
import { assertValid, readSchema } from "./json-schema.ts";

/** Options of commands that publish. */
export const publishOptions = {
  ifRevision: {
    type: "string",
    value: "REVISION",
    describe: "Publish only if the configuration has not changed since this revision",
  },
  note: { type: "string", value: "TEXT", describe: "Shown by `config versions`" },
} as const satisfies Options;

/** What to publish, where, and under which conditions. */
export interface Publication {
  readonly path: string;
  /**
   * Returns the documents to write, by name. An undefined value deletes the document. `present` lists the
   * existing names.
   */
  change(present: readonly string[]): Readonly<Record<string, unknown>>;
  readonly ifRevision: string | undefined;
  readonly note: string | undefined;
  /** A file with the JSON Schema that the result must satisfy. */
  readonly schema: string | undefined;
  readonly fenced: Pick<MutationOptions, "fence">;
}

/** Publishes documents, and prints the revision. */
export async function publish(context: CommandContext, publication: Publication): Promise<void> {
  const { path, note, fenced } = publication;
  const given = wholeNumber("if-revision", publication.ifRevision, 0);
  const check = await readSchema(publication.schema, context.terminal);
  // A flagd file has names such as `$schema`, whose rejection would hide the cause.
  await checkFlags(path, undefined, publication.change([]).flags, context.terminal);
  const { revision, names } = await withClient(context, { session: "brief" }, async (client) => {
    const config = await openConfig(client, path, Object.keys(publication.change([])), context.terminal);
    const [present] = config.versions();
    const change = publication.change(Object.keys(present?.documents ?? {}));
    const documents = withoutDeleted({ ...present?.documents, ...change });
    assertValid(path, check, documents);
    await checkFlags(path, present?.documents.flags, change.flags);
    // Fall back to the revision of the invalid state, so that a document that is not JSON can be repaired.
    const ifRevision = given ?? config.problem?.revision;
    const published = await config.publish(change, { ifRevision, note, ...fenced });
    reportRemoved(context.terminal, path, Object.keys(present?.documents ?? {}), Object.keys(documents));
    return { revision: published.revision, names: Object.keys(change) };
  });
  context.output.document(
    { path, revision, documents: names },
    () => `published ${path} at revision ${revision}\n`,
  );
}

function withoutDeleted(documents: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(documents).filter(([, value]) => value !== undefined));
}
