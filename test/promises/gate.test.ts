import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../cli/cli-run.ts";
import { brokenBehaviour } from "./behaviour.ts";
import { deliberateBreaks, withoutDeliberate } from "./deliberate-breaks.ts";
import { linesOf, previousRelease, releasedVersions } from "./released.ts";
import { brokenSurface, type Surface } from "./surface.ts";
import { causesIn } from "./types.ts";

const before: Surface = {
  commands: { get: ["<1>", "--revision"], stat: ["<1>"] },
  variables: ["QUORATE_TOKEN"],
  serverOptions: ["--name"],
  routes: { "/livez": 200 },
  metrics: ["quorate_keys"],
  output: {
    "get /a -o json": { code: 0, fields: ["key", "value"] },
    "get /none": { code: 1, fields: [] },
    "get -5": { code: 2, fields: [] },
    "stat / -o json": { code: 0, fields: ["keys"] },
  },
};

function lost(change: Partial<Surface>): string[] {
  return brokenSurface("v1", before, { ...before, ...change }).map(({ what }) => what);
}

describe("the surface of a released version", () => {
  it("the compatibility check allows additions, and accepting previously rejected input", () => {
    const now = {
      commands: { ...before.commands, who: ["<1>"] },
      metrics: ["quorate_keys", "quorate_leases"],
      output: { ...before.output, "get -5": { code: 0, fields: ["key"] } },
    };
    expect(lost(now)).toEqual([]);
  });

  it("the compatibility check reports every removal from a released interface", () => {
    expect(lost({ commands: { get: ["<1>"], stat: ["<1>"] } })).toEqual(["get: --revision is gone"]);
    expect(lost({ variables: [] })).toEqual(["the variable QUORATE_TOKEN is gone"]);
    expect(lost({ serverOptions: [] })).toEqual(["the server's --name is gone"]);
    expect(lost({ routes: {} })).toEqual(["/livez answers undefined, not 200"]);
    expect(lost({ metrics: [] })).toEqual(["the metric quorate_keys is gone"]);
    const output = { ...before.output, "get /none": { code: 3, fields: [] } };
    expect(lost({ output })).toEqual(["`get /none` exits with 3, not 1"]);
    const fewer = { ...before.output, "get /a -o json": { code: 0, fields: ["key"] } };
    expect(lost({ output: fewer })).toEqual(["the field value of `get /a -o json` is gone"]);
  });

  it("reports a removed command once, without also listing its output fields", () => {
    const output = { ...before.output, "stat / -o json": { code: 2, fields: [] } };
    expect(lost({ commands: { get: ["<1>", "--revision"] }, output })).toEqual(["the command stat is gone"]);
  });
});

it("reports a changed property once, under the type that declares it", () => {
  const errors = `types.ts(3,1): error TS1360: Type 'Strict<import("/new").Cache>' does not satisfy the expected type 'Cache'.
  The types returned by 'get(...)' are incompatible between these types.
    Property 'text' is missing in type 'import("/new").Entry' but required in type 'import("/old").Entry'.
types.ts(7,1): error TS2741: Property 'text' is missing in type 'Strict<import("/new").Entry>' but required in type 'Entry'.
types.ts(9,1): error TS1360: Type 'PutEvent' is not assignable to type 'WatchEvent'.`;
  expect(causesIn(errors)).toEqual([
    expect.objectContaining({
      line: 7,
      message: "Property 'text' is missing in type 'Entry' but required in type 'Entry'.",
    }),
  ]);
});

it("reports an incompatibility with several releases on a single line", () => {
  const what = "stored data cannot be read";
  expect(
    linesOf([
      { what, promised: "v1" },
      { what, promised: "v2" },
    ]),
  ).toEqual(["stored data cannot be read (promised in v1, v2)"]);
});

it("reports released behaviour that changed or is no longer tested", () => {
  const recorded = { same: [1], changed: { runs: 1 }, dropped: 0 };
  const now = { same: [1], changed: { runs: 2 } };
  expect(brokenBehaviour("v1", recorded, now).map(({ what }) => what)).toEqual([
    'changed: {"runs":2} instead of {"runs":1}',
    "dropped: undefined instead of 0",
  ]);
});

describe("a deliberate break", () => {
  const changelog = `# Changes

## Unreleased

- Use \`ls\` instead of \`stat\`. <!-- breaks: the command stat is gone -->

## 1.0.0

- Use \`history\`. <!-- breaks: get: --revision is gone -->
`;
  const reported = (...found: string[]) =>
    withoutDeliberate(
      found.map((what) => ({ what, promised: "surface.json" })),
      deliberateBreaks(changelog, "1.0.0"),
    ).map(({ what }) => what);

  it("is accepted only if the changelog names it after the previous release", () => {
    expect(reported("the command stat is gone", "get: --revision is gone")).toEqual([
      "get: --revision is gone",
    ]);
  });

  it("is reported if it does not occur", () => {
    expect(reported()).toEqual(["this break does not occur: the command stat is gone"]);
  });
});

it("keeps only the data of the releases before the previous one", () => {
  const withPrograms = releasedVersions()
    .filter(({ folder }) => readdirSync(folder).some((file) => !/^(?:data|cluster)\b/.test(file)))
    .map(({ version }) => version);
  // The version that is about to be released is already recorded.
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  expect(withPrograms).toContain(previousRelease().version);
  expect([previousRelease().version, `v${version}`]).toEqual(expect.arrayContaining(withPrograms));
});
