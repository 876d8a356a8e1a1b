import { expect, it } from "vitest";
import { MODELS } from "../../jepsen-style/src/checks/model-names.ts";
import { NEMESES } from "../../jepsen-style/src/nemeses/nemeses.ts";
import { WORKLOADS } from "../../jepsen-style/src/workloads/workloads.ts";
import { nemesisRows, workloadRows } from "./fault-tables.ts";
import { markdownTable } from "./markdown-table.ts";
import { expectReferencePage } from "./reference-page.ts";

const code = (text: string): string => `\`${text}\``;

it("the reference describes exactly the models, workloads and nemeses that exist", async () => {
  expect(Object.keys(workloadRows)).toEqual(WORKLOADS.map(({ name }) => name));
  expect(nemesisRows.flatMap(([names]) => names)).toEqual(NEMESES.map(({ name }) => name));
  await expectReferencePage("fault-tester.md", [
    "# Models, workloads and faults",
    "## Models",
    "The values of `--model` for [the checker](../checker.md).",
    markdownTable([
      ["Model", "Functions and initial state"],
      ...Object.entries(MODELS).map(([name, functions]) => [code(name), functions]),
    ]),
    "## Workloads",
    "The values of `--workload` for [the fault tester](../../jepsen-style/MANUAL.md).",
    markdownTable([
      ["Workload", "What clients do", "What must hold"],
      ...Object.entries(workloadRows).map(([name, row]) => [code(name), ...row]),
    ]),
    "## Faults",
    "The values of `--nemesis`.",
    markdownTable([
      ["Nemesis", "What happens"],
      ...nemesisRows.map(([names, effect]) => [names.map(code).join(", "), effect]),
    ]),
  ]);
});
