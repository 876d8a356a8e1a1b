import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";

const steps = new URL("../../scripts/steps.mjs", import.meta.url).href;

it.each([
  [0, "prepare: compiling\n", "true\n"],
  [1, "prepare: compiling\na warning\n", "false\n"],
])("a build step prints its output only if it fails: exit code %d", (code, stderr, stdout) => {
  const compiler = JSON.stringify(["-e", `console.log("a warning"); process.exitCode = ${code}`]);
  const program = `import { step } from "${steps}";
    console.log(String(await step({ name: "compiling" }, (run) => run(process.execPath, ${compiler}))));`;
  const end = spawnSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" });
  expect(end).toMatchObject({ status: 0, stderr, stdout });
});
