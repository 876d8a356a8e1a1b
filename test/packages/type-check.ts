import { execFile } from "node:child_process";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

/**
 * The compiler's errors for a program in `folder`, including errors in the installed packages' declarations.
 */
export async function typeErrors(
  program: string,
  folder: string,
  root: string,
  module: "node16" | "esnext",
  file: "main.mts" | "main.cts" = "main.mts",
): Promise<string> {
  for (const name of ["@types/node", "undici-types"]) {
    cpSync(join(root, "node_modules", name), join(folder, "node_modules", name), { recursive: true });
  }
  writeFileSync(join(folder, file), program);
  const compilerOptions = {
    strict: true,
    noEmit: true,
    target: "es2022",
    lib: ["es2022", "esnext.disposable"],
    types: ["node"],
    skipLibCheck: false,
    module,
    moduleResolution: module === "esnext" ? "bundler" : module,
  };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions, files: [file] }));
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const { stdout } = await run(process.execPath, [tsc, "-p", folder]).catch((error: unknown) =>
    Object(error),
  );
  return stdout;
}
