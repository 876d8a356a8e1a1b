import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connect } from "#sdk";
import { root } from "../cli/cli-run.ts";
import { hasTmux } from "../cli/screen.ts";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { installQuorate } from "../packages/quorate-package.ts";
import { examplesOf } from "../readme/code-block.ts";
import { Reader } from "./reader.ts";
import { stepsOf } from "./transcript.ts";

const tutorial = readFileSync(join(root, "docs/tutorial.md"), "utf8");
const checker = readFileSync(join(root, "docs/checker.md"), "utf8");
const dir = mkdtempSync(join(tmpdir(), "quorate-walkthrough-"));
const installed = join(dir, "node_modules/quorate");

beforeAll(async () => {
  await installQuorate(dir, ["better-sqlite3"]);
  mkdirSync(join(dir, "node_modules/.bin"));
  const { bin } = JSON.parse(readFileSync(join(installed, "package.json"), "utf8"));
  for (const [name, path] of Object.entries<string>(bin)) {
    chmodSync(join(installed, path), 0o755);
    symlinkSync(join(installed, path), join(dir, "node_modules/.bin", name));
  }
});
afterAll(() => rmSync(dir, { recursive: true, force: true, maxRetries: 10 }));

/** Hides the nodes' ports, roles and counters, and the schedulers' host, process IDs and times. */
function maskedTutorial(text: string): string {
  return text
    .replace(/127\.0\.0\.1:\d+/g, "address")
    .replace(/on \S+ \(PID \d+\).*/g, "on a host")
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "time")
    .replace(/\(n\d leads\)/g, "(a node leads)")
    .replace(/(?:leader|follower)(?: +\d+){3} +[0-9a-f]{16} +\S+/g, "running");
}

it("the tutorial quotes the programs that the package contains", () => {
  const unindented = (code: string) => code.replace(/^ +/gm, "");
  const program = ["scheduler.mjs", "store.mjs"]
    .map((name) => unindented(readFileSync(join(installed, "docs/examples", name), "utf8")))
    .join("");
  const excerpts = examplesOf(tutorial, "js").map(unindented);
  expect(excerpts).not.toEqual([]);
  for (const excerpt of excerpts) expect(program).toContain(excerpt);
});

it.runIf(hasTmux)("on a terminal, the tutorial loses a job without the fence, and none with it", async () => {
  const steps = stepsOf(tutorial.replace(/^\$ quorate dev .*/m, "$& --port 0"));
  expect(steps.flatMap(({ output }) => output).join("\n")).toMatch(
    /bob saved: .*bob failed: token \d+ is older/s,
  );

  const env: Record<string, string> = { QUORATE_TIMEOUT: "60s", STORE_PORT: String(await unusedPort()) };
  using reader = new Reader({ dir, env, masked: maskedTutorial, polled: /^quorate status|--timeout 5s$/ });
  for (const step of steps) {
    const shown = await reader.follow(step);
    const [, endpoints] = /^ready: (\S+)/m.exec(shown) ?? [];
    if (endpoints !== undefined) env.QUORATE_ENDPOINTS = endpoints;
    // A scheduler announces its campaign before the cluster has queued it. Unlike a person, this test could
    // overtake it with the next step, which would change the tokens.
    if (/^\w+ is a candidate$|^bob lost/.test(step.output.at(-1) ?? "")) {
      await untilBothCampaign(env.QUORATE_ENDPOINTS);
    }
  }
});

async function untilBothCampaign(endpoints: string): Promise<void> {
  await using quorate = await connect(endpoints, { session: false, requestTimeoutMs: WAIT_TIMEOUT_MS });
  await eventually(async () => (await quorate.who("/tutorial/leader")).waiters.length === 1);
}

it.runIf(hasTmux)("on a terminal, the checker's page gives the verdicts that it shows", async () => {
  for (const program of examplesOf(checker, "js")) {
    const [, name] = /^\/\/ (\S+\.mjs)\n/.exec(program) ?? expect.unreachable(`no file name in ${program}`);
    writeFileSync(join(dir, name), program);
  }
  const steps = stepsOf(checker);
  expect(steps.flatMap(({ output }) => output).join("\n")).toMatch(/^illegal: .*^ok: /ms);

  using reader = new Reader({
    dir,
    env: {},
    masked: (text) => text.replace(/"time":\d+|\d{4}-\d\d-\d\dT[\d:.]+Z/g, "time"),
  });
  for (const step of steps) await reader.follow(step);
  expect(readFileSync(join(dir, "report.html"), "utf8")).toContain(
    "The 3 operations that show the violation",
  );
});
