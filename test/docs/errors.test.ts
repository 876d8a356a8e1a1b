import { it } from "vitest";
import { type ErrorDefinition, errorDefinitions } from "#sdk";
import { markdownTable } from "./markdown-table.ts";
import { expectReferencePage } from "./reference-page.ts";

const retries = { automatic: "automatic", later: "may help", never: "no" };

/** Among the SDK's errors, only OutcomeUnknown leaves the outcome open. */
function row([code, definition]: [string, ErrorDefinition]): string[] {
  const { meaning, remedy, retry, exitCode, grpcStatus } = definition;
  const plain =
    remedy === undefined
      ? meaning
      : `${meaning}. ${remedy.replace(/^[a-z]/, (first) => first.toUpperCase())}`;
  const text = plain.replace(/--[a-z-]+/g, "`$&`");
  return [`\`${code}\``, text, retries[retry], String(exitCode), grpcStatus ?? ""];
}

it("the documented error codes match their definitions", async () => {
  const head = ["Code", "Meaning and remedy", "Retry", "Exit code", "gRPC status"];
  const table = markdownTable([head, ...Object.entries(errorDefinitions).map(row)]);
  await expectReferencePage("errors.md", [
    "# Error codes",
    "[Errors](../errors.md) shows how to handle them. The SDK exports this table as `errorDefinitions`.",
    "_Retry_ says whether the same call may succeed later. With `automatic`, the SDK retries until the call's timeout. With `may help`, the caller decides. With `no`, the call keeps failing until its cause is fixed.",
    table,
    "Clients that do not use the SDK find the code in the `quorate-error` trailer of a call, or in the `code` field of an `Error` on a stream. For these clients, `INTERNAL` and `SEQUENCE_FORGOTTEN` also mean that a mutation may have been applied. The SDK reports those cases as `OUTCOME_UNKNOWN`.",
  ]);
});
