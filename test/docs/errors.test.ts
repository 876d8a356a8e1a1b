import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type ErrorDefinition, errorDefinitions } from "@quorate/sdk";
import { expect, it } from "vitest";
import { markdownTable, withTable } from "./markdown-table.js";

const path = fileURLToPath(new URL("../../docs/errors.md", import.meta.url));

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

// `npx vitest run test/docs -u` regenerates the table.
it("the documented error codes match their definitions", async () => {
  const head = ["Code", "Meaning and remedy", "Retry", "Exit code", "gRPC status"];
  const table = markdownTable([head, ...Object.entries(errorDefinitions).map(row)]);
  await expect(withTable(readFileSync(path, "utf8"), "# Errors", table)).toMatchFileSnapshot(path);
});
