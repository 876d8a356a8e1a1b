import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const source = new URL("./young-generation.ts", import.meta.url);

/** Returns the heap limit and young generation size, in MiB, of a process started with these flags. */
function measure(flags: string): number[] {
  const script = `import("${source}").then(async (m) => console.log("" + [v8.getHeapStatistics().heap_size_limit, await m.youngGenerationBytes()]))`;
  const output = execFileSync(process.execPath, ["-e", script], {
    env: { NODE_OPTIONS: flags },
    encoding: "utf8",
  });
  return output.split(",").map((bytes) => Number(bytes) / 2 ** 20);
}

it.each(["", "--max-semi-space-size=64", "--max_semi_space_size=3"])(
  "the measured young generation is the heap limit minus the old generation, with the V8 flag '%s'",
  (flag) => {
    const [limit = 0, young] = measure(`${flag} --max-old-space-size=80`);
    expect(young).toBe(limit - 80);
    expect(measure(flag)[1]).toBe(young);
  },
);
