import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Runtime } from "./runtimes.ts";
import { withDevCluster, withProgram } from "./usage.ts";

const run = promisify(execFile);

const route = `import { connect } from "quorate";

export const dynamic = "force-dynamic";

export async function GET() {
  const quorate = await connect(process.env.QUORATE_ENDPOINTS);
  try {
    await quorate.withLock("/locks/next", () => quorate.put("/next", "written"));
    return new Response((await quorate.get("/next")).text());
  } finally {
    await quorate.close();
  }
}`;

/** Builds a Next.js application without configuration in `project`, and calls its route, which uses the SDK. */
export async function useFromNext(runtime: Runtime, project: string): Promise<void> {
  mkdirSync(join(project, "app/api"), { recursive: true });
  writeFileSync(join(project, "app/api/route.js"), route);
  const next = join(project, "node_modules/.bin/next");
  const env = { ...runtime.env, NEXT_TELEMETRY_DISABLED: "1", NO_COLOR: "1" };
  await run(next, ["build"], { cwd: project, env });
  await withDevCluster(join(project, "node_modules/.bin/quorate"), project, env, (endpoint) => {
    const options = { cwd: project, env: { ...env, QUORATE_ENDPOINTS: endpoint } };
    const args = ["start", "--hostname", "127.0.0.1", "--port", "0"];
    return withProgram(next, args, options, /Local:\s+(\S+).*Ready/s, async (address) => {
      const answer = await (await fetch(`${address}/api`)).text();
      if (answer !== "written") throw new Error(`the route of Next.js answered: ${answer}`);
    });
  });
}
